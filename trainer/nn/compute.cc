// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/compute.h"

#include <ATen/Context.h>
#include <ATen/Parallel.h>
#include <ATen/autocast_mode.h>
#include <dlfcn.h>
#include <torch/version.h>

#include <algorithm>
#include <mutex>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/processors.h"
#include "libfrag/base/text.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/data/settings/module_file.h"
#include "trainer/nn/compute_impl.h"
#include "trainer/nn/data_parallel/group.h"
#include "trainer/nn/devices.h"
#include "trainer/nn/kernels/processor.h"
#include "trainer/nn/kernels/simd/token_loops.h"
#include "trainer/nn/kernels/threads.h"

namespace frag::trainer {
namespace {

at::Device g_device = at::kCPU;
DeviceChoice g_device_choice;

// LibTorch 2.4 replaced a function for each device by one for all.
void set_autocast(at::DeviceType device, bool on) {
#if TORCH_VERSION_MAJOR > 2 || (TORCH_VERSION_MAJOR == 2 && TORCH_VERSION_MINOR >= 4)
  at::autocast::set_autocast_dtype(device, at::kBFloat16);
  at::autocast::set_autocast_enabled(device, on);
#else
  if (device == at::kCPU) {
    at::autocast::set_autocast_cpu_dtype(at::kBFloat16);
    at::autocast::set_cpu_enabled(on);
  } else {
    at::autocast::set_autocast_gpu_dtype(at::kBFloat16);
    at::autocast::set_enabled(on);
  }
#endif
}

// The ranks of a group must compute their batches in the same order.
void on_each_thread_of_libtorch(const std::function<void()>& work) {
  if (Group::current() != nullptr) return work();
  const vectors::Threads threads = kernels::threads_of_libtorch();
  threads.share(threads.count, [&work](std::int64_t /*first*/, std::int64_t /*end*/) { work(); });
}

[[gnu::constructor]] void compute_with_libtorch() {
  set_compute_backend(
      {at::get_num_threads, [] { return g_device.str(); }, on_each_thread_of_libtorch});
}

}  // namespace

void set_compute_threads(int threads) {
  if (threads <= 0) threads = usable_processors();
  at::set_num_threads(threads);
  // OpenBLAS, if it is the BLAS, has its own threads, which LibTorch's setting does not reach.
  using SetThreads = void (*)(int);
  if (const auto set =
          reinterpret_cast<SetThreads>(dlsym(RTLD_DEFAULT, "openblas_set_num_threads")))
    set(threads);
}

int spare_threads() {
  const int all = usable_processors();
  return g_device.is_cpu() ? std::max(1, all - compute_threads()) : all;
}

void set_compute_device(const std::string& name, int turn) {
  g_device_choice = choose_device(name, turn);
  g_device = at::Device(g_device_choice.name);
  if (g_device.is_cpu()) return;
  // By default, cuDNN rounds factors to 10 bits (TF32), and may add in any order.
  at::globalContext().setAllowTF32CuDNN(false);
  at::globalContext().setAllowTF32CuBLAS(false);
  at::globalContext().setDeterministicCuDNN(true);
}

std::string reason_for_device() {
  return g_device_choice.reason;
}

void tell_device() {
  tell({.kind = Event::Kind::result,
        .text = "device: " + compute_device() + " (" + reason_for_device() + ")",
        .is_detail = g_device.is_cpu()});
}

at::Device device_of_networks() {
  return g_device;
}

MixedPrecision::MixedPrecision(bool wanted, at::Device device)
    : wanted_(wanted), type_(device.type()) {
  if (!wanted_) return;
  at::autocast::increment_nesting();
  set_autocast(type_, true);
}

MixedPrecision::~MixedPrecision() {
  if (!wanted_) return;
  set_autocast(type_, false);
  if (at::autocast::decrement_nesting() == 0) at::autocast::clear_cache();
}

Precision precision_for(Precision wanted, const std::string& model) {
  const bool fast = kernels::bfloat16_support() == kernels::Bfloat16::in_hardware;
  if (wanted == Precision::mixed && g_device.is_cpu() && !fast) {
    static std::once_flag said;
    std::call_once(said, tell_status,
                   "this processor lacks bfloat16, so precision mixed is slower than full");
  }
  if (wanted != Precision::automatic) return wanted;
  return g_device.is_cpu() && fast && model != kTorchScript ? Precision::mixed : Precision::full;
}

std::string lacking_for_int8(const ModelCard& card) {
  using vectors::kTokenStep;
  if (card.model != kTransformer) return "a built-in transformer";
  if (card.transformer.width % kTokenStep != 0 || card.transformer.hidden % kTokenStep != 0)
    return "layers whose widths are multiples of " + std::to_string(kTokenStep);
  if (!g_device.is_cpu()) return "<device cpu>"_spelled;
  return kernels::int8_support() == kernels::Int8::absent ? "AVX2, and oneDNN or torch 2.16" : "";
}

bool int8_is_faster(const ModelCard& card) {
  constexpr std::int64_t kLeastWidth = 256;  // narrower layers are a small part of the time
  return lacking_for_int8(card).empty() && card.transformer.width >= kLeastWidth &&
         kernels::int8_support() == kernels::Int8::fastest;
}

std::string describe_precision() {
  const bool mixed = precision_for(Precision::automatic, "") == Precision::mixed;
  return "matrix products on the processor: " + kernels::describe_kernels() + "\nprecision auto: " +
         (mixed               ? "mixed, because the processor has bfloat16"
          : g_device.is_cpu() ? "full (32 bits), because the processor lacks bfloat16"
                              : "full (32 bits) on a GPU");
}

std::string describe_compute() {
  return compute_device() + ", " +
         count_of(static_cast<std::uint64_t>(compute_threads()), "thread") +
         ", LibTorch " TORCH_VERSION;
}

}  // namespace frag::trainer
