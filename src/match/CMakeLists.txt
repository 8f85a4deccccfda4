kiln_layer(match RANK 2
  SOURCES comparison.cc expression.cc fields.cc flow_cost.cc lexer.cc near_field.cc parse.cc relation.cc satisfiable.cc
  DEPENDS base
  TESTS match_test.cc)
