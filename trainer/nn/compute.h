// SPDX-License-Identifier: Apache-2.0
//
// The device that networks compute on and the number of threads: one setting per process, made
// before the first network.
#pragma once

#include <string>

#include "libfrag/settings/train_spec.h"
#include "trainer/data/compute_threads.h"

namespace frag::trainer {

struct ModelCard;

// Sets the threads of LibTorch and its BLAS; 0: one per core.
void set_compute_threads(int threads);
// Cores left for other work: all if a GPU computes, otherwise at least one.
int spare_threads();

// Keeps up to 1 GiB of freed memory for later allocations. Each step allocates and frees the same
// large tensors; if the system takes their pages back in between, mapping and clearing them again
// costs a third of a small network's time.
void keep_freed_memory();

// Arguments and errors as choose_device() in devices.h.
void set_compute_device(const std::string& name, int turn = 0);
// "LibTorch finds no GPU"
std::string reason_for_device();
// Tells the device and that reason as a result.
void tell_device();

// Resolves `automatic`: `mixed` if a built-in model computes on a processor that has bfloat16 in
// hardware, otherwise `full`. Notes once that `mixed` is slow on other processors.
Precision precision_for(Precision wanted, const std::string& model);

// What this network lacks here to compute in 8 bits, such as "--device cpu". Empty if nothing.
std::string lacking_for_int8(const ModelCard& card);
// Whether `int8` beats `automatic` here. It follows from the processor's instructions, not a clock.
bool int8_is_faster(const ModelCard& card);

// "cpu, 2 threads, LibTorch 1.13.1"
std::string describe_compute();
// The kernels and what `automatic` comes to, in two lines.
std::string describe_precision();

}  // namespace frag::trainer
