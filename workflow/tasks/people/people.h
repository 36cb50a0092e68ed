/* call: pawl.people: finds the email addresses of users and of the members of groups. */
#ifndef PAWL_WORKFLOW_TASKS_PEOPLE_H
#define PAWL_WORKFLOW_TASKS_PEOPLE_H

#include "workflow/definition/clauses/kind.h"

extern const struct task_kind task_people;

#endif
