// SPDX-License-Identifier: Apache-2.0
//
// Wrappers of the SQLite calls that we need. A failure throws Errc::io with SQLite's message.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag::aggregator {

class Database {
 public:
  explicit Database(const std::filesystem::path& path);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // Runs one or more statements; ignores their rows.
  void run(const char* sql);
  [[noreturn]] void fail(const std::string& what) const;
  sqlite3* handle() const { return handle_; }

 private:
  std::filesystem::path path_;
  sqlite3* handle_ = nullptr;
};

// A prepared statement. Successive calls bind ?1, ?2, ... and read columns 0, 1, ...
class Statement {
 public:
  Statement(Database& database, const char* sql);
  ~Statement();
  Statement(const Statement&) = delete;
  Statement& operator=(const Statement&) = delete;

  Statement& bind(std::int64_t value);
  Statement& bind(double value);
  Statement& bind(const std::string& value);
  Statement& bind(const std::vector<float>& values);  // as a BLOB
  // True if there is another row. After false, the statement can be bound and run again.
  bool step();
  // Runs a statement to its end; ignores its rows.
  void run();

  std::int64_t integer();
  double real();
  std::string text();
  std::vector<float> floats();

 private:
  Database& database_;
  sqlite3_stmt* statement_ = nullptr;
  int bound_ = 0;
  int column_ = 0;
};

// Rolls back on destruction unless commit() succeeded.
class Transaction {
 public:
  explicit Transaction(Database& database);
  ~Transaction();
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;

  void commit();

 private:
  Database& database_;
  bool open_ = true;
};

}  // namespace frag::aggregator
