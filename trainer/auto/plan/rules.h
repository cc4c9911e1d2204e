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

// Multiply-adds of an encoder or of a head.
inline constexpr double kOperationsPerSecond = 80e9;
// To render a view, and to fit heads to it.
inline constexpr double kSecondsPerView = 0.003;
// To cut, audit and decode an image, and to search for its specimen.
inline constexpr double kSecondsPerImage = 0.01, kSecondsPerMegapixel = 0.04,
                        kSecondsToGroup = 0.01;
// To start the program, and to load the encoder.
inline constexpr double kSecondsToBegin = 5;
// A step of tuning on one fragment, in views. Adapters need no gradients of the weights.
inline constexpr double kViewsWithAdapters = 3.2, kViewsWithout = 4.2;

// ---- Which views there are

// The shorter edge in pixels from which an image has enough detail for another scale: for its
// halves, for the sixths in which small regions are searched, and for tiles at full resolution.
inline constexpr std::int64_t kEdgeForHalves = 16, kEdgeForSixths = 256, kEdgeForDetail = 1400;
// From this edge on, an image is a slide: tiles of a fixed size show more than its halves.
inline constexpr std::int64_t kEdgeOfSlides = 4097;
// The views of a scale that covers an image, which suffice for sixths of an oblong one; and those
// of a slide, which no affordable number covers.
inline constexpr std::int64_t kMostCovering = 96, kMostOfSlides = 512;
// Fragments that have their own class: a head needs some hundred, and gains little beyond the
// second.
inline constexpr double kLeastFragments = 300, kEnoughFragments = 3000;
// The features of all depths and views must fit into the memory of a small machine.
inline constexpr std::uint64_t kMostBytesOfDepths = std::uint64_t{2} << 30;

// ---- Which of them are computed

// Without a mistake in this many groups, the rate of errors is below a tenth ("rule of three"), so
// further views have little to gain.
inline constexpr std::size_t kGroupsWithoutMistake = 30;
// Two classes are near chance from two thirds of a guess's loss on: at about 80 % right, or less.
// Only then is it likely that a small region decides between them.
inline constexpr double kLossNearChance = std::numbers::ln2 * 2 / 3;
// A dearer scale is first tried on about this many items, with at least that many of each class.
inline constexpr std::size_t kItemsOfTrial = 200, kLeastOfClassInTrial = 6;
// A smaller input is taken if it raises the loss by no more than this factor, since it saves up to
// three quarters of the time of every prediction.
inline constexpr double kLossAsGood = 1.05;
// 8 bits are used if they change the features by at most this many deviations, which adds less than
// a tenth to their variance.
inline constexpr double kMostRoundingError = 0.3;

// ---- Which heads read them

// The penalties of ridge regression, per feature. Depths have several times as many features, which
// largely repeat each other.
inline constexpr std::array kPenalties{0.1, 0.5, 3.0}, kPenaltiesOfDepths{0.02, 0.1, 0.5};
// A choice from few items is noisy. So the cross entropy, summed over groups, must fall by the
// first number to leave out a usual scale, and by the second to add a scale, a depth or a head,
// which also takes time in every prediction.
inline constexpr double kGainToDrop = 1, kGainToAdd = 3;
// From this many items on, logistic regression has enough to learn from, and a choice needs only a
// sample: heads learn from the second number at most.
inline constexpr std::size_t kManyItems = 1000, kMostComparedItems = 4000;
// Attention needs this many views per item to choose among, and this many items per class to learn
// from. Its time grows with the number of classes.
inline constexpr std::size_t kViewsForAttention = 12, kItemsForAttention = 5,
                             kClassesForAttention = 20;
// The whole image answers alone from this probability on. Higher ones were no more accurate.
inline constexpr double kShortcutProbability = 0.9;

// ---- How the result is tested

// More folds learn from more of the items, which matters only if these are few.
inline constexpr std::size_t kFewItems = 300, kFoldsOfFew = 10, kFoldsOfMany = 5;
// Without an encoder, each fold trains a network.
inline constexpr std::size_t kFoldsFromScratch = 3;
// A second test by image is worth its time only if the groups that were found are fewer than this
// share of the images.
inline constexpr double kHardlyFewerGroups = 0.95;
// The clusters of the cautious test. More would divide specimens, and fewer leave little to learn.
inline constexpr std::size_t kFoldsOfSimilar = 5;
// A tuned encoder is tested once, so its test must be large enough to tell a gain from noise.
inline constexpr std::size_t kLeastHeldBackImages = 50, kLeastHeldBackGroups = 5;

// ---- When the encoder is tuned

// Fragments that do not overlap. That many gave a clear gain over a linear probe on mitoses.
inline constexpr double kLeastToTune = 400;
// The share of mistakes of the first view from which tuning is worth the time of further views, and
// that from which it is worth time that the user has given.
inline constexpr double kErrorOfHardTask = 0.1, kErrorWorthTime = 0.02;
// Views are the surer gain, so they may take this long before they share the time with tuning.
inline constexpr double kSecondsOfViewsAlone = 1800;
// Unless the user has given time, tuning gets this share of that of the views which it replaces, so
// that the run does not become longer.
inline constexpr double kShareOfSpared = 0.75;
// Estimates of the fragments that make tuning worth beginning, and worth more than further views.
inline constexpr std::uint64_t kLeastTunedFragments = 2000, kFragmentsWorthViews = 4000;
// Estimates of the passes before a larger input pays, and after which little is gained.
inline constexpr double kPassesBeforeInput = 12, kMostPasses = 25;
// More fragments of one image teach little.
inline constexpr double kMostFragmentsOfImage = 12;

// ---- Jobs

// The share of the nodes that closes a round, and how much several raise the learning rate at most.
inline constexpr double kQuorum = 0.75, kMostFaster = 1.5;
// More would each take too few steps.
inline constexpr std::int64_t kMostNodes = 16;
// Rounds are lengthened until their transfers take this share of the time of their steps on one
// core. Most desktops are several times as fast, and spend that much more. But nodes that meet less
// often than the second number hardly learn from each other.
inline constexpr double kShareOfTransfers = 0.1, kLeastRounds = 10;

// A job of the user's has these minutes unless it states others, and learns from that many
// fragments however few they are.
inline constexpr double kUsualMinutesOfJob = 10;
inline constexpr std::uint64_t kLeastFragmentsOfJob = 64;
// The learning rate of a last layer that reads several depths. It has thousands of inputs, so at
// the usual rate a few steps undo its first fit.
inline constexpr double kRateOnDepths = 2e-5;
// The passes after which a network from random weights gains little.
inline constexpr double kPassesFromScratch = 100;
// The masks that show what its labels are like.
inline constexpr std::uint64_t kMasksToMeasure = 24;

// ---- A classifier of pixels

// Each fold fits a head for every candidate, which takes most of the fixed time.
inline constexpr std::size_t kPixelFolds = 5;
// What trying the candidates takes, and the filters of one pixel.
inline constexpr double kSecondsToChoose = 60, kSecondsOfPixel = 1e-6;
// Without an encoder, only this share of the candidates is left.
inline constexpr double kShareOfFilters = 0.2;
// The fragments that the encoder sees for one pixel, at all scales.
inline constexpr double kFragmentsOfPixel = 50e-6;
// A test needs a few images even in a short run, and the maps of more would fill the memory.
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

// To train on one pixel of its input, and to map one.
inline constexpr double kSecondsOfTrainedPixel = 1.6e-6, kSecondsOfMappedPixel = 0.35e-6;
// The classifier before it gets this share of the time, but no more seconds than these.
inline constexpr double kShareBeforeNetwork = 0.2, kSecondsBeforeNetwork = 90;
// From this mean IoU on, that classifier leaves too little to gain, unless the user has given time.
inline constexpr double kIouOfEasyMaps = 0.95;
// It stays if it is better by this much. The network still gains after its test, and maps faster.
inline constexpr double kIouToStay = 0.01;
// Strokes hardly show regions that have grown, so a small lead on them says nothing about the map.
inline constexpr double kIouToStayWithStrokes = 0.05;
// The share of the images that tests it, and the groups among them if there are enough.
inline constexpr double kShareOfTestedMaps = 0.2;
inline constexpr std::size_t kTestedGroups = 3;
// Given time that the labels cannot fill goes to further networks, which each hold out other
// groups, until this many groups are tested.
inline constexpr std::size_t kCrossValidatedGroups = 10;
// The edge of its input and its batch, if the images are large enough.
inline constexpr std::int64_t kInputOfMaps = 160, kBatchOfMaps = 6;
// Images are shrunk as long as a line crosses the thinnest class in this many pixels on average.
// Then an input shows several regions, and the borders still have enough pixels. Beyond the largest
// factor, textures would vanish.
inline constexpr double kPixelsAcrossRegion = 32;
inline constexpr std::int64_t kMostShrinkOfMaps = 4;
// Brightness and contrast vary widely, unless that costs the filters this much of their mean IoU.
inline constexpr double kIouOfTellingLevels = 0.04;
// Labels show no borders if less than this share of their outlines lies between two classes.
inline constexpr double kShareOfBorders = 0.02;
// Fewer steps do not reach the classifier. The passes over the labelled windows after which masks
// and strokes have little more to teach.
inline constexpr double kLeastStepsOfMaps = 100, kPassesOfMasks = 200, kPassesOfStrokes = 30;
// Its training takes no more than these unless the user has given time: about 1,000 steps.
inline constexpr double kUsualSecondsOfMaps = 250;
// From this time on, accuracy counts for more than fast maps, so these average two views.
inline constexpr double kSecondsForHalfTurn = 900;
// The share of the steps that comes before the test, and that of the learning rate after it.
inline constexpr double kShareBeforeTest = 0.55, kRateAfterTest = 0.7;
// A warm start takes this share of the steps.
inline constexpr double kShareOfWarmStart = 0.4;
// The pixels of its input that test it, and those that describe its training images.
inline constexpr double kMostTestedPixels = 50e6, kMostDescribedPixels = 12e6;

// A network of objects has no model before it, and trains for about 2,000 steps by default.
inline constexpr double kUsualSecondsOfObjects = 500;
// With fewer groups it is not tested. A held-out one is then often of a kind that the others lack,
// so its figure would say little about the delivered network.
inline constexpr std::size_t kGroupsToTestObjects = 5;
// It sees typical objects at least this wide, and shrinks images by at most that factor.
inline constexpr double kPixelsAcrossObject = 16;
inline constexpr std::int64_t kMostShrinkOfObjects = 8;
// It drops objects that are smaller than this share of the labelled ones.
inline constexpr double kShareOfSmallObjects = 0.01;
// Other thresholds than the usual ones must raise the average precision by this much.
inline constexpr double kPrecisionToChange = 0.003;
// Their count of all held-out objects may be off by this share, or by as much as the usual one.
inline constexpr double kCountErrorOfThresholds = 0.05;
// To learn how changed images look, from a sample of limited size.
inline constexpr double kSecondsOfChanges = 15;

}  // namespace frag::trainer
