/* A doubly linked list through structs that carry its links themselves: nothing is allocated, and
 * one is taken out without a search.
 *
 *     struct request {
 *         LIST_LINK(struct request) link;
 *     };
 *     LIST_OF(struct request) waiting;
 *
 *     LIST_APPEND(&waiting, request, link);
 *     for (struct request *at = waiting.first; at != NULL; at = at->link.next)
 *
 * 1. A zeroed list is empty. Nothing points at the list itself, so it may be moved.
 * 2. A struct may stand in as many lists as it has links. What a link holds while its struct stands
 *    in no list means nothing.
 * 3. One that is taken out keeps its own link: a walk may go on from it, as long as it is there.
 */
#ifndef PAWL_PROTO_LIST_H
#define PAWL_PROTO_LIST_H

#include <stddef.h>

#define LIST_OF(type)                                                                              \
    struct {                                                                                       \
        type *first, *last;                                                                        \
    }
#define LIST_LINK(type)                                                                            \
    struct {                                                                                       \
        type *next, *previous;                                                                     \
    }

#define LIST_APPEND(list, item, link)                                                              \
    do {                                                                                           \
        __typeof__((list)->first) list_item_ = (item);                                             \
        list_item_->link.next = NULL;                                                              \
        list_item_->link.previous = (list)->last;                                                  \
        *((list)->last != NULL ? &(list)->last->link.next : &(list)->first) = list_item_;          \
        (list)->last = list_item_;                                                                 \
    } while (0)

#define LIST_PREPEND(list, item, link)                                                             \
    do {                                                                                           \
        __typeof__((list)->first) list_item_ = (item);                                             \
        list_item_->link.previous = NULL;                                                          \
        list_item_->link.next = (list)->first;                                                     \
        *((list)->first != NULL ? &(list)->first->link.previous : &(list)->last) = list_item_;     \
        (list)->first = list_item_;                                                                \
    } while (0)

/* The item stands in this very list. */
#define LIST_REMOVE(list, item, link)                                                              \
    do {                                                                                           \
        __typeof__((list)->first) list_item_ = (item);                                             \
        __typeof__((list)->first) list_next_ = list_item_->link.next;                              \
        __typeof__((list)->first) list_previous_ = list_item_->link.previous;                      \
        *(list_previous_ != NULL ? &list_previous_->link.next : &(list)->first) = list_next_;      \
        *(list_next_ != NULL ? &list_next_->link.previous : &(list)->last) = list_previous_;       \
    } while (0)

#endif
