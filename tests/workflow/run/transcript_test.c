/* The transcripts of the engine: workflow_transcript_test FOLDER [--rewrite]. */
#include "tests/transcripts/transcript.h"
#include "tests/workflow/support/film.h"

int main(int argc, char **argv)
{
    return transcripts_main(argc, argv, film_run);
}
