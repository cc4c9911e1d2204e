// SPDX-License-Identifier: Apache-2.0
//
// Two pretended CUDA devices for LibTorch 1.13, to be loaded with LD_PRELOAD.
//
// Their tensors compute with the processor's kernels, but keep the rules of a GPU: an operator
// refuses tensors of two devices, reading data_ptr() crashes, and gradients are computed on another
// thread.
//
//   PRETEND_GPU_OLD=0,1    LibTorch has no code for these cards: their convolutions fail
//   PRETEND_GPU_PIXELS=N   the memory is full if the batch of a convolution has more pixels
//   PRETEND_GPU_LOG=FILE   a process that has used a device appends a line of JSON at its end
#include <ATen/CPUGeneratorImpl.h>
#include <ATen/Context.h>
#include <ATen/core/dispatch/Dispatcher.h>
#include <ATen/detail/CUDAHooksInterface.h>
#include <c10/core/impl/DeviceGuardImplInterface.h>

#include <array>
#include <atomic>
#include <cstdlib>
#include <fstream>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace {

using c10::Device;
using c10::DispatchKey;
using c10::IValue;
using c10::Stream;

constexpr int kDevices = 2;
constexpr std::uintptr_t kUnreadable = std::uintptr_t{1} << 62;
thread_local c10::DeviceIndex t_current = 0;
std::array<std::atomic<long>, kDevices> g_convolutions;
std::atomic<bool> g_tf32;  // cuDNN could have used it for the last convolution

std::string setting(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

struct Guard : c10::impl::DeviceGuardImplInterface {
  c10::DeviceType type() const override { return c10::kCUDA; }
  Device exchangeDevice(Device to) const override {
    return {c10::kCUDA, std::exchange(t_current, to.index())};
  }
  Device getDevice() const override { return {c10::kCUDA, t_current}; }
  void setDevice(Device to) const override { t_current = to.index(); }
  void uncheckedSetDevice(Device to) const noexcept override { t_current = to.index(); }
  Stream getStream(Device of) const noexcept override { return Stream(Stream::DEFAULT, of); }
  Stream getDefaultStream(Device of) const override { return getStream(of); }
  Stream exchangeStream(Stream stream) const noexcept override { return stream; }
  c10::DeviceIndex deviceCount() const noexcept override { return kDevices; }
  void record(void**, const Stream&, c10::DeviceIndex, c10::EventFlag) const override {}
  void block(void*, const Stream&) const override {}
};

// Its context is the storage that really holds the numbers.
c10::DataPtr pointer_for(const c10::Storage& host, Device device) {
  return {static_cast<char*>(host.data()) + kUnreadable, new c10::Storage(host),
          [](void* context) { delete static_cast<c10::Storage*>(context); }, device};
}

void copy_shape(const at::Tensor& from, const at::Tensor& to) {
  if (from.sizes() == to.sizes() && from.strides() == to.strides() &&
      from.storage_offset() == to.storage_offset())
    return;
  to.unsafeGetTensorImpl()->set_sizes_and_strides(from.sizes(), from.strides());
  to.unsafeGetTensorImpl()->set_storage_offset(from.storage_offset());
}

at::Tensor twin_of(const at::Tensor& tensor, c10::Storage storage, DispatchKey key) {
  at::Tensor twin = at::detail::make_tensor<c10::TensorImpl>(
      std::move(storage), c10::DispatchKeySet(key), tensor.dtype());
  copy_shape(tensor, twin);
  return twin;
}

using Change = std::function<at::Tensor(const at::Tensor&)>;

IValue changed(const IValue& value, const Change& change) {
  if (value.isTensor()) return value.toTensor().defined() ? change(value.toTensor()) : value;
  if (!value.isList()) return value;
  c10::impl::GenericList list = value.toList().copy();
  for (std::size_t i = 0; i < list.size(); ++i) list.set(i, changed(list.get(i), change));
  return list;
}

void begin_convolution(Device device, const at::Tensor& input) {
  TORCH_CHECK(setting("PRETEND_GPU_OLD").find(std::to_string(device.index())) == std::string::npos,
              "CUDA error: no kernel image is available for execution on the device");
  const std::string most = setting("PRETEND_GPU_PIXELS");
  TORCH_CHECK_WITH(OutOfMemoryError,
                   most.empty() || input.numel() / input.size(1) <= std::stol(most),
                   "CUDA out of memory.");
  ++g_convolutions.at(device.index());
  g_tf32 = at::globalContext().allowTF32CuDNN();
}

void compute(const c10::OperatorHandle& op, torch::jit::Stack* stack) {
  const c10::FunctionSchema& schema = op.schema();
  const std::string& name = schema.name();
  const bool copies = name == "aten::copy_";
  std::vector<std::pair<at::Tensor, at::Tensor>> twins;  // on the device, on the host
  std::set<int> devices;                                 // -1: the processor
  IValue* value = stack->data() + stack->size() - schema.arguments().size();
  for (const c10::Argument& argument : schema.arguments()) {
    if (value->isDevice() && value->toDevice().is_cuda()) {
      devices.insert(value->toDevice().has_index() ? value->toDevice().index() : t_current);
      *value = Device(c10::kCPU);
    }
    // CUDA's kernel for the gradients of a batch norm requires what the processor's does not.
    if (argument.name() == "save_mean" || argument.name() == "save_invstd")
      TORCH_CHECK(value->isTensor() && value->toTensor().defined(), argument.name(),
                  " should always be defined");
    const bool written = argument.alias_info() && argument.alias_info()->isWrite();
    const bool indexes = value->isList() && argument.name() == "indices";
    *value = changed(*value, [&](const at::Tensor& tensor) {
      if (!tensor.is_cuda()) {
        if (!indexes && (written || tensor.dim() > 0)) devices.insert(-1);
        return tensor;
      }
      devices.insert(tensor.device().index());
      for (const auto& [own, twin] : twins)
        if (own.is_same(tensor)) return twin;
      auto* host = static_cast<c10::Storage*>(tensor.storage().data_ptr().get_context());
      return twins.emplace_back(tensor, twin_of(tensor, *host, DispatchKey::CPU)).second;
    });
    ++value;
  }
  TORCH_CHECK(devices.size() == 1 || copies, "Expected all tensors to be on the same device, in ",
              name);
  const Device device(c10::kCUDA, static_cast<c10::DeviceIndex>(*devices.rbegin()));
  const IValue first = *(stack->end() - schema.arguments().size());
  if (name == "aten::convolution") begin_convolution(device, first.toTensor());
  {
    const c10::impl::ExcludeDispatchKeyGuard plain(
        c10::autograd_dispatch_keyset_with_ADInplaceOrView);
    op.redispatchBoxed(c10::DispatchKeySet(DispatchKey::CPU), stack);
  }
  for (const auto& [own, twin] : twins) {
    if (own.storage().nbytes() != twin.storage().nbytes()) {  // it was resized
      own.storage().set_data_ptr(pointer_for(twin.storage(), own.device()));
      own.storage().set_nbytes(twin.storage().nbytes());
    }
    copy_shape(twin, own);
  }
  for (auto result = stack->end() - schema.returns().size(); result != stack->end(); ++result) {
    *result = changed(*result, [&](const at::Tensor& tensor) {
      for (const auto& [own, twin] : twins)
        if (twin.is_same(tensor)) return own;
      if (first.isTensor() && first.toTensor().is_same(tensor)) return tensor;
      for (const auto& [own, twin] : twins)
        if (twin.is_alias_of(tensor)) return twin_of(tensor, own.storage(), DispatchKey::CUDA);
      return twin_of(tensor,
                     {c10::Storage::use_byte_size_t(), tensor.storage().nbytes(),
                      pointer_for(tensor.storage(), device)},
                     DispatchKey::CUDA);
    });
  }
}

struct Installation {
  Installation() {
    const c10::impl::DeviceGuardImplRegistrar registrar(c10::kCUDA, new Guard);
    // These serve all devices, but would look for code of CUDA inside.
    const std::set<std::string> more{"aten::copy_", "aten::convolution", "aten::_convolution",
                                     "aten::convolution_backward"};
    // Never freed: the threads for gradients outlive this object.
    static auto* kernels = new std::vector<c10::RegistrationHandleRAII>;
    c10::Dispatcher& dispatcher = c10::Dispatcher::singleton();
    for (const c10::OperatorName& name : dispatcher.getAllOpNames()) {
      const c10::OperatorHandle op = *dispatcher.findOp(name);
      if (!op.hasKernelForDispatchKey(DispatchKey::CPU) && !more.count(name.name)) continue;
      if (op.hasKernelForDispatchKey(DispatchKey::CUDA) ||
          name.name.find("mkldnn") != std::string::npos)
        continue;
      kernels->push_back(dispatcher.registerImpl(
          name, DispatchKey::CUDA, c10::KernelFunction::makeFromBoxedFunction<compute>(),
          c10::nullopt, nullptr, "pretend_gpu"));
    }
    std::at_quick_exit(write_log);  // fragtrain runs no destructors at its end
  }
  static void write_log() {
    if (g_convolutions[0] + g_convolutions[1] == 0) return;
    std::ofstream(setting("PRETEND_GPU_LOG"), std::ios::app)
        << R"({"convolutions": [)" << g_convolutions[0] << ", " << g_convolutions[1]
        << R"(], "tf32": )" << std::boolalpha << g_tf32 << "}\n";
  }
} g_installation;

}  // namespace

namespace at {

struct CUDAHooks : CUDAHooksInterface {
  explicit CUDAHooks(CUDAHooksArgs) {}
  void initCUDA() const override {}
  bool hasCUDA() const override { return true; }
  int getNumGPUs() const override { return kDevices; }
  bool hasPrimaryContext(int64_t) const override { return true; }
  int64_t current_device() const override { return t_current; }
  double batchnormMinEpsilonCuDNN() const override { return 0; }
  const Generator& getDefaultCUDAGenerator(DeviceIndex) const override {
    return detail::getDefaultCPUGenerator();
  }
};
REGISTER_CUDA_HOOKS(CUDAHooks);

}  // namespace at
