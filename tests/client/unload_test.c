/* A host that loads and unloads libpawl, whose path is the argument, as it would a plug-in. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <dlfcn.h>

#include "client/pawl_client.h"

static void test_the_code_of_running_threads_stays_mapped(void **state)
{
    for (int round = 0; round < 3; round++) {
        enum pawl_error (*loop_new)(struct pawl_loop **, struct pawl_diag *);
        void (*loop_free)(struct pawl_loop *);
        struct pawl_loop *loop;
        Dl_info place;
        void *library = dlopen(*state, RTLD_NOW);
        assert_non_null(library);
        *(void **)&loop_new = dlsym(library, "pawl_loop_new");
        *(void **)&loop_free = dlsym(library, "pawl_loop_free");
        const void *own = dlsym(library, "pawl_open"), *nng = dlsym(library, "nng_version");

        assert_int_equal(loop_new(&loop, NULL), PAWL_OK);
        loop_free(loop);
        assert_int_equal(dlclose(library), 0);

        assert_true(dladdr(own, &place));
        assert_true(nng == NULL || dladdr(nng, &place)); /* NULL: nng is linked statically */
    }
}

int main(int count, char **words)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(test_the_code_of_running_threads_stays_mapped, words[count - 1]),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
