# SPDX-License-Identifier: Apache-2.0
#
# What ./quickstart and ./check need from conda-forge. They install linux-64.txt, which conda/pin
# makes from this file.
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Compiling, for systems with glibc 2.28 or later
  - gcc=16
  - gxx=16
  - binutils
  - sysroot_linux-64=2.28
  - cmake>=4.4
  - ninja
  - make
  - pkg-config
  - ccache
  # Digests and text formats
  - cli11
  - libutf8proc
  - nlohmann_json
  - openssl
  - pugixml
  - re2
  - simdjson
  - tomlplusplus
  - xxhash
  # Pixels
  - libdeflate
  - libhwy
  - libjpeg-turbo
  - libopencv=4.*
  - libpng
  - libtiff
  - libvips
  - openjpeg
  # Tar files, parallel pipelines
  - libarchive
  - tbb-devel
  # Servers, clients, state, secure sums
  - glib
  - libcurl
  - libsodium
  - libsqlite
  - nginx
  # Its npm gets the scripts of the servers' pages
  - nodejs>=26
  # Networks
  - libprotobuf
  - onnx
  - pytorch=2.*=cpu_mkl*
  # The files of pkg-config above refer to these
  - expat
  - liblzma-devel
  - libxml2-devel
  - xorg-xorgproto
  - zlib
  # Tests
  - catch2
  - curl
  - h5py
  - jq
  - numpy
  - py-opencv
  - pybind11
  - python=3.14
  - scikit-image
  - tifffile
  - torchvision
