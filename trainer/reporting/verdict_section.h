// SPDX-License-Identifier: Apache-2.0
//
// The parts of a verdict that need no images, as HTML. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

// The accuracy in words and as a chart; needs kChartStyle.
// With `doubts`, which are warnings about the test itself, it calls no result good.
std::string html_verdict_summary(const Verdict& verdict,
                                 const std::vector<std::string>& doubts = {});
// A paragraph for each warning.
std::string html_verdict_warnings(const Verdict& verdict);
// A paragraph that starts with a warning sign. `text` is plain text.
std::string html_warning(const std::string& text);

}  // namespace frag::trainer
