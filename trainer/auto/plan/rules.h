// SPDX-License-Identifier: Apache-2.0
//
// The numbers by which `fragtrain auto` decides, each with its reason. docs/reference/auto.md
// states the rules that use them. Times are in seconds of two cores with AVX-512, in 32 bits; they
// are fixed, so that every machine makes the same plan.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <numbers>

namespace frag::trainer {

// ---- What the work costs

// The multiply-adds per second of an encoder or of a head.
inline constexpr double kOperationsPerSecond = 80e9;
// The time to render a view, and to fit heads to it.
inline constexpr double kSecondsPerView = 0.003;
// The time to cut, audit and decode an image (fixed and per megapixel), and to find its specimen.
inline constexpr double kSecondsPerImage = 0.01, kSecondsPerMegapixel = 0.04,
                        kSecondsToGroup = 0.01;
// The time to start the program, and to load the encoder.
inline constexpr double kSecondsToBegin = 5;
// The cost of tuning on one fragment, in forward passes. Adapters need no gradients of the weights.
inline constexpr double kViewsWithAdapters = 3.2, kViewsWithout = 4.2;

// ---- Which views there are

// The shorter edge in pixels from which an image has enough detail for another scale: for its
// halves, for the sixths in which small regions are searched, and for tiles at full resolution.
inline constexpr std::int64_t kEdgeForHalves = 16, kEdgeForSixths = 256, kEdgeForDetail = 1400;
// From this shorter edge on, an image is a slide: tiles of a fixed size show more than its halves.
inline constexpr std::int64_t kEdgeOfSlides = 4097;
// The most views of one scale: for an ordinary image, enough to cover an oblong one with sixths;
// and for a slide, which no affordable number covers.
inline constexpr std::int64_t kMostCovering = 96, kMostOfSlides = 512;
// The fewest and most labelled fragments to embed: a head needs hundreds, and gains little beyond.
inline constexpr double kLeastFragments = 300, kEnoughFragments = 3000;
// Above this size of all features, only the last depth is used, so that a small machine suffices.
inline constexpr std::uint64_t kMostBytesOfDepths = std::uint64_t{2} << 30;

// ---- Which views are computed

// Without a mistake in this many groups, the rate of errors is below a tenth ("rule of three"), so
// further views have little to gain.
inline constexpr std::size_t kGroupsWithoutMistake = 30;
// Two classes are near chance from two thirds of a guess's loss on: at about 80 % right, or less.
// Only then is it likely that a small region decides between them.
inline constexpr double kLossNearChance = std::numbers::ln2 * 2 / 3;
// A costlier scale is first tried on about kItemsOfTrial items, with a minimum for each class.
inline constexpr std::size_t kItemsOfTrial = 200, kLeastOfClassInTrial = 6;
// A smaller input is taken if it raises the loss by no more than this factor, since it saves up to
// three quarters of the time of every prediction.
inline constexpr double kLossAsGood = 1.05;
// 8 bits are used if they change the features by at most this many deviations, which adds less than
// a tenth to their variance.
inline constexpr double kMostRoundingError = 0.3;

// ---- Which heads read the views

// The penalties of ridge regression, per feature. Depths have several times as many features, which
// largely repeat each other.
inline constexpr std::array kPenalties{0.1, 0.5, 3.0}, kPenaltiesOfDepths{0.02, 0.1, 0.5};
// A choice from few items is noisy. So the cross entropy, summed over groups, must fall by
// kGainToDrop to leave out a default scale, and by kGainToAdd to add a scale, a depth or a head,
// which also takes time in every prediction.
inline constexpr double kGainToDrop = 1, kGainToAdd = 3;
// From kManyItems on, logistic regression has enough to learn from, and a choice needs only a
// sample: the compared heads learn from at most kMostComparedItems.
inline constexpr std::size_t kManyItems = 1000, kMostComparedItems = 4000;
// Attention is tried with at least this many views per item to choose among and items per class to
// learn from, and with at most this many classes, since its time grows with their number.
inline constexpr std::size_t kViewsForAttention = 12, kItemsForAttention = 5,
                             kClassesForAttention = 20;
// The whole image answers alone from this probability on. Higher ones were no more accurate.
inline constexpr double kShortcutProbability = 0.9;

// ---- How the result is tested

// More folds learn from more of the items, which matters only if these are few.
inline constexpr std::size_t kFewItems = 300, kFoldsOfFew = 10, kFoldsOfMany = 5;
// Cross-validation has few folds without an encoder, because each fold trains a network.
inline constexpr std::size_t kFoldsFromScratch = 3;
// A second test, by image, is run only if there are at most this many detected groups per image.
inline constexpr double kHardlyFewerGroups = 0.95;
// Folds of similar images. More would divide specimens, and fewer leave little to learn from.
inline constexpr std::size_t kFoldsOfSimilar = 5;
// A tuned encoder is tested once, so its test must be large enough to tell a gain from noise.
inline constexpr std::size_t kLeastHeldBackImages = 50, kLeastHeldBackGroups = 5;

// ---- When the encoder is tuned

// Tuning needs this many disjoint fragments. With that many, it beat a linear probe on mitoses.
inline constexpr double kLeastToTune = 400;
// The error rates of the first view from which tuning is worth the time of further views, and from
// which it is worth time that the user has given.
inline constexpr double kErrorOfHardTask = 0.1, kErrorWorthTime = 0.02;
// Views are the surer gain, so they may take this long before they share the time with tuning.
inline constexpr double kSecondsOfViewsAlone = 1800;
// Unless the user has given time, tuning gets this share of the time of the views that it replaces,
// so that the run does not become longer.
inline constexpr double kShareOfSpared = 0.75;
// Estimates of the fragments to train on before tuning pays at all, and beats further views.
inline constexpr std::uint64_t kLeastTunedFragments = 2000, kFragmentsWorthViews = 4000;
// Estimated epochs of tuning from which a larger input pays, and after which little is gained.
inline constexpr double kPassesBeforeInput = 12, kMostPasses = 25;
// An image counts as at most this many fragments, because more of them teach little.
inline constexpr double kMostFragmentsOfImage = 12;

// ---- Jobs

// The share of nodes that closes a round, and the most that several nodes raise the learning rate.
inline constexpr double kQuorum = 0.75, kMostFaster = 1.5;
// The most nodes of a planned job. With more, each would take too few steps.
inline constexpr std::int64_t kMostNodes = 16;
// Rounds are lengthened until their transfers take this share of the time of their steps on one
// core. Most desktops are several times as fast, so their share is that much larger. But a job
// keeps kLeastRounds, because nodes that meet less often hardly learn from each other.
inline constexpr double kShareOfTransfers = 0.1, kLeastRounds = 10;

// The default time of a user's job, and the fewest fragments that it trains on in any time.
inline constexpr double kDefaultMinutesOfJob = 10;
inline constexpr std::uint64_t kLeastFragmentsOfJob = 64;
// The learning rate of a last layer that reads several depths. It has thousands of inputs, so at
// the usual rate a few steps undo its first fit.
inline constexpr double kRateOnDepths = 2e-5;
// The epochs after which a network from random weights gains little.
inline constexpr double kPassesFromScratch = 100;
// How many masks the plan of a job reads, to learn what the labels are like.
inline constexpr std::uint64_t kMasksToMeasure = 24;

// ---- A classifier of pixels

// The folds of a pixel classifier. Each fits every candidate, which takes most of the fixed time.
inline constexpr std::size_t kPixelFolds = 5;
// The time to try all candidate heads, and to compute the filters of one pixel.
inline constexpr double kSecondsToChoose = 60, kSecondsOfPixel = 1e-6;
// Without an encoder, trying the candidate heads takes only this share of kSecondsToChoose.
inline constexpr double kShareOfFilters = 0.2;
// The fragments that the encoder must embed per pixel of an image, over all scales.
inline constexpr double kFragmentsOfPixel = 50e-6;
// Limits of the pixels to learn from: a test needs a few images, and more would fill the memory.
inline constexpr double kLeastLearnedPixels = 2e6, kMostLearnedPixels = 500e6;
// Labels that cover less of their windows are strokes, which leave most pixels open on purpose.
inline constexpr double kShareOfStrokes = 0.1;

// ---- Slides

// Squares up to this size are taken for tiles of a slide, and larger ones for fields of a camera.
inline constexpr std::int64_t kLargestReadyTile = 768;
// A slide is reduced by no more than this factor, and to no larger pixels than these micrometres.
// That is about what an objective of 5x shows, in which nuclei are still a texture.
inline constexpr double kMostReductionOfSlide = 8, kCoarsestSlide = 2.2;

// ---- A network of pixels

// A U-Net's time to train on one pixel of its input, and to predict one.
inline constexpr double kSecondsOfTrainedPixel = 1.6e-6, kSecondsOfMappedPixel = 0.35e-6;
// The pixel classifier before a U-Net gets this share of the time, up to this many seconds.
inline constexpr double kShareBeforeNetwork = 0.2, kSecondsBeforeNetwork = 90;
// From this mean IoU of the pixel classifier on, a U-Net gains too little to be trained by default.
inline constexpr double kIouOfEasyMaps = 0.95;
// The classifier's lead in mean IoU to beat a U-Net, which is faster and gains after its test.
inline constexpr double kIouToStay = 0.01;
// The classifier's lead to beat a U-Net on strokes, which hardly show regions that have grown.
inline constexpr double kIouToStayWithStrokes = 0.05;
// The share of the images held out to test a U-Net, and the groups among them if there are enough.
inline constexpr double kShareOfTestedMaps = 0.2;
inline constexpr std::size_t kTestedGroups = 3;
// Spare time trains further U-Nets, which each hold out other groups, until this many are tested.
inline constexpr std::size_t kCrossValidatedGroups = 10;
// The edge of a U-Net's input in pixels, and its batch size, if the images are large enough.
inline constexpr std::int64_t kInputOfMaps = 160, kBatchOfMaps = 6;
// Images are shrunk as long as a line crosses the thinnest class in this many pixels on average.
// Then an input shows several regions, and the borders still have enough pixels. Beyond the largest
// factor, textures would vanish.
inline constexpr double kPixelsAcrossRegion = 32;
inline constexpr std::int64_t kMostShrinkOfMaps = 4;
// A U-Net learns to ignore brightness and contrast, unless the filters lose this much IoU by that.
inline constexpr double kIouOfTellingLevels = 0.04;
// Labels lack borders if less than this share of their outlines lies between two classes.
inline constexpr double kShareOfBorders = 0.02;
// The fewest steps with which a U-Net matches the pixel classifier, and the epochs after which
// masks and strokes have little more to teach.
inline constexpr double kLeastStepsOfMaps = 100, kPassesOfMasks = 200, kPassesOfStrokes = 30;
// A U-Net of pixels trains at most this long unless the user has given time: about 1,000 steps.
inline constexpr double kDefaultSecondsOfMaps = 250;
// With this much time, accuracy outweighs speed, so maps average the upright and half-turned image.
inline constexpr double kSecondsForHalfTurn = 900;
// The share of a U-Net's steps before its test, and the factor of the learning rate after it.
inline constexpr double kShareBeforeTest = 0.55, kRateAfterTest = 0.7;
// A warm start of a U-Net takes this share of the normal steps.
inline constexpr double kShareOfWarmStart = 0.4;
// The most input pixels that test a U-Net, and that fit its check for unfamiliar images.
inline constexpr double kMostTestedPixels = 50e6, kMostDescribedPixels = 12e6;

// A network of objects has no model before it, and trains for about 2,000 steps by default.
inline constexpr double kDefaultSecondsOfObjects = 500;
// With fewer groups, a network of objects is not tested. A held-out group is then often of a kind
// that the others lack, so its score would say little about the final network.
inline constexpr std::size_t kGroupsToTestObjects = 5;
// Images are shrunk while typical objects stay this many pixels wide, by at most this factor.
inline constexpr double kPixelsAcrossObject = 16;
inline constexpr std::int64_t kMostShrinkOfObjects = 8;
// Found objects are dropped if they are smaller than all but this share of the labelled ones.
inline constexpr double kShareOfSmallObjects = 0.01;
// To replace the default thresholds of objects, others must raise the average precision this much.
inline constexpr double kPrecisionToChange = 0.003;
// New thresholds may miscount all held-out objects by this share, or by as much as the default.
inline constexpr double kCountErrorOfThresholds = 0.05;
// The most time that the check for unfamiliar images takes to learn how changed images look.
inline constexpr double kSecondsOfChanges = 15;

}  // namespace frag::trainer
