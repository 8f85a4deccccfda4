#include "ovsdb/printed.h"

#include "ovsdb/notation.h"
#include "ovsdb/reply.h"
#include "ovsdb/sendable.h"

namespace kiln::ovsdb {

Result<std::string> transact_argument(const std::string& database, const Transaction& transaction) {
  KILN_TRY(check_sendable(transaction));
  std::string argument = notation(database, transaction);
  if (!is_utf8(argument)) return fail(ErrorCode::failed, "a string is not valid UTF-8");
  return argument;
}

Result<std::vector<OperationResult>> read_printed_results(const std::string& printed,
                                                          const Transaction& transaction) {
  KILN_TRY_ASSIGN(const Message answer,
                  Message::parse("{\"id\":0,\"error\":null,\"result\":" + printed + '}'));
  return answer.read_results(transaction);
}

}  // namespace kiln::ovsdb
