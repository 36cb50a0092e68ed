/* Civil: dates of the Gregorian calendar in UTC, without a clock, a locale or a time zone. */
#ifndef PAWL_WORKFLOW_EXPRESSION_CIVIL_H
#define PAWL_WORKFLOW_EXPRESSION_CIVIL_H

#include "workflow/expression/data/text.h"
#include "workflow/time/calendar.h"

/* strftime in the C locale, of a local time that is offset_s ahead of UTC; a conversion it does not
 * know stands as it is. */
void civil_format(struct text *text, struct bytes format, const struct civil *civil,
                  int32_t offset_s);
/* strptime in the C locale; weekday and yearday follow from the date. False: the text does not
 * match. */
bool civil_parse(struct bytes text, struct bytes format, struct civil *civil_out);

#endif
