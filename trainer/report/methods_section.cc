// SPDX-License-Identifier: Apache-2.0
//
// A paragraph of methods with its references. It says only what the card and the record know.
#include <algorithm>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/channel_names.h"
#include "libfrag/report/html.h"
#include "trainer/data/input_match.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

struct Work {
  const char *cited, *reference;
};

constexpr Work kBates{
    "Bates et al. 2024",
    "Bates S, Hastie T, Tibshirani R (2024). Cross-validation: what does it estimate and how well "
    "does it do it? Journal of the American Statistical Association 119, 1434-1445."};
constexpr Work kBonawitz{
    "Bonawitz et al. 2017",
    "Bonawitz K et al. (2017). Practical secure aggregation for privacy-preserving machine "
    "learning. ACM Conference on Computer and Communications Security, 1175-1191."};
constexpr Work kGuo{"Guo et al. 2017",
                    "Guo C, Pleiss G, Sun Y, Weinberger KQ (2017). On calibration of modern neural "
                    "networks. International Conference on Machine Learning, 1321-1330."};
constexpr Work kHe{
    "He et al. 2016",
    "He K, Zhang X, Ren S, Sun J (2016). Deep residual learning for image recognition. IEEE "
    "Conference on Computer Vision and Pattern Recognition, 770-778."};
constexpr Work kHoerl{"Hoerl and Kennard 1970",
                      "Hoerl AE, Kennard RW (1970). Ridge regression: biased estimation for "
                      "nonorthogonal problems. Technometrics 12, 55-67."};
constexpr Work kHu{"Hu et al. 2022",
                   "Hu EJ, Shen Y, Wallis P, et al. (2022). LoRA: low-rank adaptation of large "
                   "language models. International Conference on Learning Representations."};
constexpr Work kIlse{"Ilse et al. 2018",
                     "Ilse M, Tomczak JM, Welling M (2018). Attention-based deep multiple instance "
                     "learning. International Conference on Machine Learning, 2127-2136."};
constexpr Work kKish{"Kish 1965", "Kish L (1965). Survey Sampling. Wiley."};
constexpr Work kNewcombe{
    "Newcombe 2006",
    "Newcombe RG (2006). Confidence intervals for an effect size measure based on the Mann-Whitney "
    "statistic. Part 2: asymptotic methods and evaluation. Statistics in Medicine 25, 559-573."};
constexpr Work kOquab{"Oquab et al. 2024",
                      "Oquab M et al. (2024). DINOv2: learning robust visual features without "
                      "supervision. Transactions on Machine Learning Research."};
constexpr Work kRonneberger{
    "Ronneberger et al. 2015",
    "Ronneberger O, Fischer P, Brox T (2015). U-Net: convolutional networks for biomedical image "
    "segmentation. Medical Image Computing and Computer-Assisted Intervention, 234-241."};
constexpr Work kSaerens{
    "Saerens et al. 2002",
    "Saerens M, Latinne P, Decaestecker C (2002). Adjusting the outputs of a classifier to new a "
    "priori probabilities: a simple procedure. Neural Computation 14, 21-41."};
constexpr Work kCaicedo{
    "Caicedo et al. 2019",
    "Caicedo JC, Goodman A, Karhohs KW, et al. (2019). Nucleus segmentation across imaging "
    "experiments: the 2018 Data Science Bowl. Nature Methods 16, 1247-1253."};
constexpr Work kMeyer{
    "Meyer 1994",
    "Meyer F (1994). Topographic distance and watershed lines. Signal Processing 38, 113-125."};
constexpr Work kVarma{"Varma and Simon 2006",
                      "Varma S, Simon R (2006). Bias in error estimation when using "
                      "cross-validation for model selection. BMC Bioinformatics 7, 91."};
constexpr Work kWilson{
    "Wilson 1927",
    "Wilson EB (1927). Probable inference, the law of succession, and statistical inference. "
    "Journal of the American Statistical Association 22, 209-212."};

std::string sentences_after_test(const LearnedOn& more) {
  return (more.networks > 1 ? " The test was a cross-validation with " +
                                  count_of(more.networks, "network") + ". One of them then"
                            : " After the test, the network") +
         " went on to learn from all " + count_of(more.images, "image") + ".";
}

class Methods {
 public:
  explicit Methods(const Report& report) : report_(report), card_(report.card) {}

  std::vector<std::string> paragraphs() && {
    const bool maps = task_of(card_.target).has_maps;
    sentences_.push_back(std::string(maps ? "Pixels" : "Images") + " were classified into " +
                         format_count(card_.classes.size()) +
                         " classes with libfrag " FRAG_VERSION ".");
    describe_preparation();
    maps ? describe_pixels() : describe_network();
    if (const std::string labels = chosen("labelling"); !labels.empty())
      sentences_.push_back("The labels of its training were " + labels + ".");
    describe_training();
    if (const Verdict* verdict = report_.verdict; verdict != nullptr && score_of(*verdict)) {
      maps ? describe_test_of_maps(*verdict) : describe_test(*verdict);
      describe_limits(*verdict);
    } else if (maps && verdict != nullptr) {
      sentences_.emplace_back("The classifier was not tested on held-out labels of two classes.");
    }
    std::vector<std::string> all{join(sentences_, " ")};
    all.insert(all.end(), references_.begin(), references_.end());
    return all;
  }

 private:
  std::string cite(const Work& work) {
    references_.insert(work.reference);
    return std::string(" (") + work.cited + ")";
  }

  // Empty if there is no choice on that topic.
  std::string chosen(const char* topic) const {
    for (const Json& choice : report_.record.choices) {
      if (json_get<std::string>(choice, "topic", "a choice") == topic)
        return json_get<std::string>(choice, "chosen", "a choice");
    }
    return "";
  }

  std::string channels_in_words(const Recipe& recipe) const {
    std::vector<std::string> names = card_.dyes;
    for (const std::uint8_t number : recipe.picked) {
      if (card_.dyes.empty() && number < recipe.channel_files.size())
        names.push_back(name_of_mark(recipe.channel_files[number]));
    }
    const std::string list =
        names.empty() ? channels_text(recipe) + " (counted from 0)" : join(names, ", ");
    const std::string verb = recipe.picked.size() == 1 ? " was used" : " were used";
    if (without_case(list).starts_with("channel")) return list + verb;
    return (recipe.picked.size() == 1 ? "the channel " : "the channels ") + list + verb;
  }

  void describe_preparation() {
    if (!card_.recipe) return;
    const Recipe& recipe = *card_.recipe;
    std::vector<std::string> steps;
    if (recipe.crop != Crop())
      steps.push_back("margins were cropped (" + crop_text(recipe.crop) + " px)");
    if (!recipe.picked.empty()) steps.push_back(channels_in_words(recipe));
    if (recipe.micrometres_per_pixel > 0)
      steps.push_back("pixels were scaled to " + pixel_size_text(recipe.micrometres_per_pixel));
    if (recipe.contrast != Contrast::none)
      steps.push_back(std::string("the contrast was corrected (") + name_of(recipe.contrast) + ")");
    if (!recipe.range.empty())
      steps.push_back("the 16-bit levels " + range_text(recipe.range) +
                      " were spread from black to white");
    if (recipe.dyes == ManyDyes::blend) steps.emplace_back("the channels were blended into RGB");
    if (recipe.field == FieldOfView::round)
      steps.emplace_back("round fields of view were cropped to their largest rectangle");
    if (recipe.leaves_out()) steps.emplace_back("blank areas were left out");
    if (!steps.empty()) sentences_.push_back("In each training image, " + join(steps, "; ") + ".");
  }

  void describe_network() {
    std::string network = "the network " + card_.model;
    if (!card_.seen.published.empty()) {
      const std::string names = join(card_.seen.published, ", ");
      network +=
          (card_.views.empty() ? ", which began with the weights of " : ", with the weights of ") +
          names + (names.contains("dinov2") ? cite(kOquab) : "");
    }
    card_.views.empty() ? describe_fragments(network) : describe_views(network);
    if (!card_.depths.empty())
      sentences_.push_back("Features were pooled after " + describe_depths(card_) + ".");
    if (!chosen("expect").empty())
      sentences_.emplace_back("Classes were weighted by their frequency in training.");
    if (card_.precision == Precision::int8)
      sentences_.emplace_back("The encoder's linear layers were quantised to 8 bits.");
    if (const std::string sums = chosen("sums"); !sums.empty()) {
      sentences_.push_back(
          "Several sites trained it by federated learning, without sharing images" +
          (sums == "secure" ? ", under secure aggregation" + cite(kBonawitz) : "") + ".");
    }
    const bool was_tested =
        chosen("sums").empty() || (report_.verdict != nullptr && report_.verdict->accuracy);
    if (card_.temperature != 1 && was_tested)
      sentences_.push_back("Probabilities were calibrated by temperature scaling" + cite(kGuo) +
                           ".");
  }

  void describe_fragments(const std::string& network) {
    const std::string what =
        card_.fragment == 0 ? "Whole images" : "Tiles of " + std::to_string(card_.fragment) + " px";
    sentences_.push_back(what + " were learned at " + std::to_string(card_.input) + " px by " +
                         network + ".");
    if (chosen("head") == "ridge regression")
      sentences_.push_back("Only its last layer was fitted, by ridge regression" + cite(kHoerl) +
                           ".");
    if (chosen("head") == "logistic regression")
      sentences_.emplace_back("Only its last layer was fitted, by logistic regression.");
    const Evaluation* evaluation = report_.evaluation;
    if (card_.fragment > 0 && evaluation != nullptr && evaluation->judged.unit == "image")
      sentences_.emplace_back("An image got the mean probabilities of its sampled tiles.");
  }

  void describe_views(const std::string& network) {
    std::vector<std::string> views;
    std::set<std::string> heads;
    const ViewPlan& plan = card_.views;
    for (const ViewScale& scale : std::span(plan.scales).first(plan.encoded())) {
      views.push_back((scale.tile > 0 ? "up to " : "") + describe(scale) + " (" +
                      (scale.turned ? "by quarter turns, " : "") + "resized to " +
                      std::to_string(scale.input) + " px)");
      if (scale.attention > 0) {
        heads.insert("gated attention" + cite(kIlse));
      } else {
        heads.insert(scale.logistic ? "logistic regression on the mean features"
                                    : "ridge regression on the mean features" + cite(kHoerl));
      }
    }
    sentences_.push_back("Features of " + join(views, " and of ") +
                         " were computed, without fine-tuning, by " + network + ".");
    if (chosen("examples").starts_with("each image"))
      sentences_.emplace_back("Each training image was also learned after a quarter turn.");
    sentences_.push_back(
        std::string("Each ") + (card_.views.per_group ? "group of images" : "image") +
        " was classified by " + join({heads.begin(), heads.end()}, " and by ") +
        (views.size() > 1 ? ", with one head per scale and the mean of their logits." : "."));
    if (plan.shortcut) {
      sentences_.push_back("If the whole image alone gave a class a probability of at least " +
                           percent_text(plan.shortcut->probability) +
                           ", that answer was taken instead.");
    }
    if (plan.encoded() == plan.scales.size()) return;
    const ViewScale& own = plan.scales.back();
    const std::string trained = chosen("training");
    const std::string how = trained.empty() ? "" : " (" + trained + ")";
    if (own.network.value("model", "") != card_.model) {
      sentences_.push_back(
          "These logits were joined with those of a small convolutional network on " +
          describe(own) + ", which was trained from random weights" + how +
          ". Its weight was chosen on held-out specimens that were not part of the test.");
      return;
    }
    sentences_.push_back(
        "These logits were joined with those of a copy of the encoder on " + describe(own) +
        ", which was fine-tuned" +
        (card_.model == kTransformer ? " with low-rank adapters" + cite(kHu) : "") + how +
        ". It did not learn from the test's specimens, and its weight was cross-validated over "
        "them.");
  }

  void describe_training() {
    if (!report_.record.history.empty()) {
      sentences_.push_back("It was trained for " +
                           count_of(report_.record.history.front().values.size(), "epoch") + ".");
    }
    if (report_.evaluation == nullptr || card_.dataset.empty()) return;
    const bool is_same = card_.dataset == report_.evaluation->dataset;
    sentences_.push_back("Its training images are of the dataset " + card_.dataset.substr(0, 12) +
                         (is_same ? "." : ", which is not that of the test."));
  }

  void describe_labels(const Verdict& verdict) {
    if (const std::optional<LabelOrigins>& origins = verdict.label_origins) {
      if (verdict.on_random_sample) {
        sentences_.push_back(
            "These were a random sample, labelled without seeing a proposal" +
            (origins->added > 0 ? ", and " + format_count(origins->added) +
                                      " chosen images of the classes that it lacked"
                                : "") +
            "; the other " + format_count(origins->all - std::min(origins->all, verdict.items)) +
            " labelled images were left out of the test.");
      }
      const std::string of_all = "Of the " + count_of(origins->all, "label") + ", ";
      if (verdict.on_random_sample || origins->accepted > 0) {
        sentences_.push_back(of_all + format_count(origins->accepted) +
                             " were proposals of a model that a person had accepted" +
                             (verdict.on_random_sample ? "; none of those was tested." : "."));
      }
      if (origins->reviewed > 0) {
        sentences_.push_back(of_all + format_count(origins->reviewed) +
                             " were predictions that a person had confirmed or corrected; these "
                             "were used for training, but not for the test.");
      }
    }
    if (const std::optional<FirstLabels>& first = verdict.first_labels) {
      sentences_.push_back("After a model had been seen, labels were changed for " +
                           count_of(first->changed, "image") + ", and " +
                           format_count(first->left_out) + " were left out.");
    }
  }

  void describe_separation() {
    const ObjectThresholds& own = card_.objects;
    sentences_.push_back(
        "It also learned each pixel's distance from the edge of its object, as a share of the "
        "largest in that object. A watershed" +
        cite(kMeyer) +
        " from the maxima of that output "
        "which exceed " +
        format_fixed(own.least_depth, 2) + " and stand " + format_fixed(own.prominence, 2) +
        " above their surroundings gave the objects; those below " +
        format_fixed(own.least_area, 0) + " px were dropped.");
  }

  void describe_test_of_objects(const Verdict& verdict) {
    sentences_.push_back(
        "The model was tested on " + count_of(verdict.objects.value().labelled, "labelled object") +
        " in " + count_of(verdict.items, "image") + " of " + count_of(verdict.groups, "specimen") +
        ". Objects match if their intersection over union exceeds 0.5, and the average precision "
        "is "
        "TP / (TP + FP + FN)" +
        cite(kCaicedo) + ".");
    if (const std::optional<LearnedOn>& more = verdict.maps.value().learned_on) {
      sentences_.push_back(
          std::string(verdict.groups >= kGroupsForEstimate
                          ? "Each specimen was tested with the thresholds that the "
                            "other held-out specimens favoured."
                          : "The test used the usual thresholds of 0.40 and 0.15.") +
          sentences_after_test(*more));
    }
  }

  void describe_unet() {
    const std::vector<std::string>& names = card_.seen.published;
    const std::string start =
        ", which began with " +
        (names.empty() ? "random weights" : "the weights of " + join(names, ", "));
    const bool has_forgotten = card_.seen == SeenSources();
    sentences_.push_back("The classifier is a U-Net" + cite(kRonneberger) + " on a ResNet-18" +
                         cite(kHe) + (has_forgotten ? "" : start) + ".");
    sentences_.push_back(
        "It learned from fragments of " + std::to_string(card_.input * card_.shrink) + " px" +
        (card_.shrink > 1 ? ", shrunk by a factor of " + std::to_string(card_.shrink) : "") +
        ", with the sum of the cross entropy and the Dice loss on their labelled pixels.");
    if (card_.half_turn)
      sentences_.emplace_back(
          "Its predictions for each image and for that image turned by 180 degrees were averaged.");
    if (task_of(card_.target).has_depths) describe_separation();
    if (chosen("odds").empty()) return;
    sentences_.push_back(
        "The odds of classes that the strokes over-represent were then lowered, in a "
        "variant of the correction of priors" +
        cite(kSaerens) + ".");
  }

  void describe_pixels() {
    if (card_.shrink > 0) return describe_unet();
    std::string features = "Gaussian filters at 1 to 32 px";
    if (!card_.seen.published.empty() && card_.model != kFiltersAlone) {
      const std::string names = join(card_.seen.published, ", ");
      features += " and from the frozen patch features of " + names +
                  (names.contains("dinov2") ? cite(kOquab) : "");
    } else if (card_.model != kFiltersAlone) {
      features += " and from the frozen patch features of the network " + card_.model;
    }
    sentences_.push_back("Each pixel was classified by a multilayer perceptron from " + features +
                         ".");
  }

  void describe_test_of_maps(const Verdict& verdict) {
    if (verdict.objects) return describe_test_of_objects(verdict);
    const std::size_t complete = verdict.maps.value().complete;
    sentences_.push_back(
        "The classifier was tested on the labelled pixels of " + count_of(verdict.items, "image") +
        " of " + count_of(verdict.groups, "specimen") +
        (verdict.cross_validated
             ? ", by cross-validation; features and smoothing were chosen without the tested fold."
             : "."));
    if (const std::optional<LearnedOn>& more = verdict.maps->learned_on) {
      sentences_.push_back(
          std::string(
              verdict.groups > 1
                  ? "The test also chose between the network and a simpler classifier, so "
                    "each specimen was mapped by the network unless the other specimens clearly "
                    "favoured the simpler one."
                  : "The same images had favoured the network over a simpler classifier.") +
          sentences_after_test(*more));
    }
    const std::string omitted = of_pixels::omitted_text(verdict);
    sentences_.push_back(
        "The mean IoU is the mean over the classes of the intersection of map and labels, divided "
        "by their union" +
        (omitted.empty() ? "" : ", without " + omitted) + ".");
    sentences_.push_back(
        complete == 0 ? "Area fractions were not tested, because no image had complete labels."
                      : "Area fractions were tested on the " + count_of(complete, "image") +
                            " with complete labels.");
  }

  void describe_limits(const Verdict& verdict) {
    for (const auto& [kind, sentence] :
         {std::pair{"sampled", "Only a part of the labelled area was tested."},
          {"seen", "Training had used some of these images, or may have."},
          {"leak", "The test shared images or specimens with the training, or may have."},
          {"one_group", "All images showed one specimen."}}) {
      if (verdict.warns_of(kind)) sentences_.emplace_back(sentence);
    }
  }

  void describe_test(const Verdict& verdict) {
    std::string items = count_of(verdict.items, verdict.unit);
    if (verdict.unit != "group" || verdict.groups != verdict.items)
      items += " of " + count_of(verdict.groups, "specimen");
    std::string how = " that were held out from training";
    if (verdict.cross_validated) how = " by cross-validation over specimens";
    if (verdict.cross_validated && !chosen("measure").empty())
      how =
          " by nested cross-validation over specimens" + cite(kVarma) + ", in " + chosen("measure");
    if (const Evaluation* evaluation = report_.evaluation)
      how = " of the split " + in_quotes(evaluation->split) + " of the dataset " +
            evaluation->dataset.substr(0, 12);
    sentences_.push_back("The classifier was tested on " + items + how + ".");
    describe_labels(verdict);
    if (report_.evaluation == nullptr && card_.views.encoded() < card_.views.scales.size())
      sentences_.emplace_back("Afterwards, its heads were fitted again to all images.");
    sentences_.emplace_back(
        "Images that were not taken as independent count as one specimen; by default, each image "
        "is one.");
    if (verdict.unknown_specimens) {
      sentences_.push_back(
          "It is not known which images show the same specimen; copies and overlapping images were "
          "kept together." +
          (verdict.accuracy_without_similar
               ? " With clusters of similar images held out in turn, the balanced "
                 "accuracy was " +
                     percent_text(*verdict.accuracy_without_similar) + "."
               : ""));
    } else if (verdict.found_groups) {
      sentences_.emplace_back(
          "Specimens were inferred from overlaps between images, and from names or columns whose "
          "images were more similar than others of their class.");
    }
    const std::string omitted = omitted_text(verdict);
    sentences_.push_back(
        "The balanced accuracy is the mean sensitivity of the classes" +
        (omitted.empty() ? ""
                         : " with at least three tested specimens, and so without " + omitted) +
        ". Its interval and those of sensitivity and specificity are 95\u00a0% score intervals" +
        cite(kWilson) +
        (verdict.roc_auc ? ", also for the area under the ROC curve" + cite(kNewcombe) : "") +
        ", with the design effect of specimens" + cite(kKish) + ".");
    if (verdict.cross_validated)
      sentences_.push_back(
          "The intervals were widened by a factor of 1.3, because folds share their training data" +
          cite(kBates) + ".");
  }

  const Report& report_;
  const ModelCard& card_;
  std::vector<std::string> sentences_;
  std::set<std::string> references_;
};

}  // namespace

std::vector<std::string> methods_of(const Report& report) {
  return Methods(report).paragraphs();
}

std::string methods_section(const Report& report) {
  std::string html;
  for (const std::string& text : methods_of(report))
    html += (html.empty() ? "<h2>Methods</h2>\n<p>" : "<p class=\"soft\">") + html_text(text) +
            "</p>\n";
  return html;
}

}  // namespace frag::trainer
