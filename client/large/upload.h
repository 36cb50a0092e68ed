/* Uploads the large members of a call, and then sends the call.
 *
 * 1. The node says which chunk it lacks. So a member that it has costs one request, and an upload
 *    continues where it was after a change of leader.
 * 2. A call that gets PAWL_E_CHUNKS_MISSING comes here again.
 * 3. A report waits while the cluster has no room. If its value is rejected, it fails its step.
 */
#ifndef PAWL_CLIENT_UPLOAD_H
#define PAWL_CLIENT_UPLOAD_H

#include "client/lib/handle.h"

void upload_start(struct pawl *pawl, struct call *call);
/* After PAWL_E_CHUNKS_MISSING with that reason. */
void upload_repeat(struct pawl *pawl, struct call *call, struct reason reason);

#endif
