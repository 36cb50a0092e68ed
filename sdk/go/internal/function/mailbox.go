package function

import (
	"cmp"
	"container/list"
	"encoding/json"
	"slices"
	"sort"

	"pawl.example/pawl/internal/bridge"
)

const signalTypesMax = 64

// Receiver describes the messages that a wait accepts.
type Receiver struct {
	IsUpdate bool
	Check    func(data json.RawMessage) error
}

// Message is a signal or an update that a turn has consumed.
type Message struct {
	signal string // its name in commands
	data   json.RawMessage
	order  int
	wait   *Future // the last one that has held it
	// isMissed means that Done has returned false while a superseded wait held the message.
	isMissed bool
}

// mailbox has the waits for messages. The cluster keeps a message until a wait listens for it.
//
// A wait that loses a race is suspended, like a case of a select statement: it stops listening, and
// returns an unread message to the backlog. A loop can therefore abandon its waits.
type mailbox struct {
	listeners map[string]*list.List // of *Future, by type; never an empty list
	backlog   map[string][]*Message // by type, oldest first; only for types without listeners
	// unhandled has the unread signals and the unanswered updates, by order.
	unhandled map[int]*Message
	polls     map[string]*polls // by type

	// The journal has yet to report these: the waits whose message Done has missed, and the types
	// of the signals that were rejected.
	missed []*Future
	unfit  []string
}

// Next starts a wait for a message.
func (e *Execution) Next(messageType string, receiver *Receiver) *Future {
	e.forbidInExpose()
	if e.listeners == nil {
		e.mailbox = mailbox{
			listeners: map[string]*list.List{}, backlog: map[string][]*Message{},
			unhandled: map[int]*Message{}, polls: map[string]*polls{},
		}
	}
	e.supersede(messageType)

	f := &Future{Name: messageType, source: e.source, receiver: receiver}
	e.listen(f)
	return f
}

// listen starts or resumes the waits for messages among the futures.
func (e *Execution) listen(futures ...*Future) {
	for _, f := range futures {
		f.polling = inUse
		if f.receiver == nil || f.isDone() || f.listener != nil || !e.admit(f) {
			continue
		}

		if e.listeners[f.Name] == nil {
			e.listeners[f.Name] = list.New()
		}
		f.listener = e.listeners[f.Name].PushBack(f)
		e.distribute(f.Name)
		e.startTimer(f)
	}
}

func (e *Execution) stopListening(f *Future) {
	if f.listener == nil {
		return
	}

	waits := e.listeners[f.Name]
	waits.Remove(f.listener)
	if f.listener = nil; waits.Len() == 0 {
		delete(e.listeners, f.Name)
	}
}

// suspend suspends the unread waits for messages among the futures.
func (e *Execution) suspend(futures ...*Future) {
	var returned []string
	for _, f := range futures {
		f.polling = inUse
		if e.stopListening(f); f.Message != nil && !f.isRead {
			e.enqueue(f.Name, f.Message)
			f.Message, f.Value, f.order = nil, nil, 0
			returned = append(returned, f.Name)
		}
	}

	for _, messageType := range returned {
		e.distribute(messageType)
	}
}

func (e *Execution) enqueue(messageType string, message *Message) {
	queue := append(e.backlog[messageType], message)
	for i := len(queue) - 1; i > 0 && queue[i-1].order > message.order; i-- {
		queue[i-1], queue[i] = message, queue[i-1]
	}
	e.backlog[messageType] = queue
}

func (e *Execution) receive(input *Event) {
	e.lastOrder++
	message := &Message{signal: input.Signal, data: input.Value, order: e.lastOrder}
	e.unhandled[message.order] = message
	e.enqueue(input.Type, message)
	e.distribute(input.Type)
}

// distribute gives the oldest messages of a type to its oldest listeners.
func (e *Execution) distribute(messageType string) {
	for e.backlog[messageType] != nil && e.listeners[messageType] != nil {
		queue, f := e.backlog[messageType], e.listeners[messageType].Front().Value.(*Future)
		if e.backlog[messageType] = queue[1:]; len(queue) == 1 {
			delete(e.backlog, messageType)
		}

		message := queue[0]
		if err := f.receiver.Check(message.data); err != nil {
			e.Reject(message, "the data does not match its type: "+err.Error(), nil)
			if !f.receiver.IsUpdate && !e.IsSilent() { // The sender of an update gets the rejection.
				e.unfit = append(e.unfit, messageType)
			}
			continue
		}

		e.stopListening(f)
		e.stopTimer(f)
		f.Message, f.Value, f.order, message.wait = message, message.data, message.order, f
		e.noteIfHidden(f)
	}
}

// reportMisdelivery moves what the function has done to its messages into the memo of a turn. The
// function is idle, so it has had the chance to look at a wait that it has kept.
func (e *Execution) reportMisdelivery(m *memo) {
	for _, f := range e.missed {
		if m.RepeatedWait == nil && f.hidesMessage() {
			m.RepeatedWait = &repeatedWait{Type: f.Name, Source: f.source}
		}
	}
	for _, messageType := range e.unfit {
		if !slices.Contains(m.UnfitMessages, messageType) {
			m.UnfitMessages = append(m.UnfitMessages, messageType)
		}
	}
	e.missed, e.unfit = nil, nil
}

// Reply answers an update.
func (e *Execution) Reply(message *Message, value json.RawMessage) {
	e.answer(message, &Event{Command: "reply", Value: value})
}

// Reject rejects a message. The data may be nil.
func (e *Execution) Reject(message *Message, reason string, data any) {
	command := &Event{Command: "reject", Message: shortened(cmp.Or(reason, "rejected"))}
	command.Data, command.DataOmitted = bridge.ErrorData(data)
	e.answer(message, command)
}

func (e *Execution) answer(message *Message, command *Event) {
	if e.unhandled[message.order] == nil {
		e.Abort("the update %s already has an answer; call Reply or Reject once", message.wait.Name)
	}

	delete(e.unhandled, message.order)
	command.Signal = message.signal
	e.Issue(command)
}

// signalTypes returns the sorted types that have listeners.
func (e *Execution) signalTypes() []string {
	types := []string{}
	for messageType := range e.listeners {
		types = append(types, messageType)
	}
	sort.Strings(types)
	return types
}

// listening returns all listeners, in a stable order.
func (e *Execution) listening() (futures []*Future) {
	for _, messageType := range e.signalTypes() {
		for each := e.listeners[messageType].Front(); each != nil; each = each.Next() {
			futures = append(futures, each.Value.(*Future))
		}
	}
	return futures
}

func (e *Execution) checkSignalTypes() {
	if len(e.listeners) > signalTypesMax {
		e.Abort("the function waits for %d types of messages, and the limit is %d; "+
			"distinguish messages by their data", len(e.listeners), signalTypesMax)
	}
}
