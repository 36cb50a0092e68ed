/* An exact decimal often travels as a string. jq takes it for text: "5.25" >= 1000 is true, and
 * "5.00" * 2 is "5.005.00". An evaluation keeps those results, and reports them (suspicion.h). */
#ifndef PAWL_WORKFLOW_EXPRESSION_NUMERIC_STRING_H
#define PAWL_WORKFLOW_EXPRESSION_NUMERIC_STRING_H

struct datum;

/* Returns true for a string such as "-5.25" or "1E+3". */
bool is_numeric_string(const struct datum *datum);
/* Returns true if one of the two is such a string, and the other a number. */
bool is_numeric_string_with_number(const struct datum *a, const struct datum *b);
/* Orders two such strings exactly, by their values. Returns false if one is something else. */
bool numeric_strings_compare(const struct datum *a, const struct datum *b, int *order_out);
/* The same for two timestamps with offsets. It also returns false if they are less than a second
 * apart, because `todate` drops the fraction, and the order of the text is then as good. */
bool timestamps_compare(const struct datum *a, const struct datum *b, int *order_out);

#endif
