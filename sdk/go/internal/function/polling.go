package function

// A message goes to the oldest wait of its type. This loop therefore never stops, because the wait
// of its first iteration takes the signal:
//
//	for !stop.Next(ctx).Done() { work.Start(ctx, item).Wait() }
//
// A newer wait cannot take the signal instead: the program may have kept the older one, and recorded
// histories depend on the order. Poll serves such a loop. In the loop above, the run pauses once
// a check has missed a message, and again if the function returns without that message.

// polling is the state of a wait that the function may have abandoned.
type polling int

const (
	inUse      polling = iota
	polled             // its latest use was a Done that returned false
	superseded         // and since then, the function has started another wait of its type
)

// polls has the waits of one type that are not in use.
type polls struct {
	// The waits in each state. Each list can also have waits that have left its state.
	polled, superseded []*Future
	// hidden has the superseded waits that have taken a message since the last unsuccessful Done.
	hidden []*Future
}

// notePoll notes that Done has returned false for a wait.
func (e *Execution) notePoll(f *Future) {
	p := e.polls[f.Name]
	if p == nil {
		p = new(polls)
		e.polls[f.Name] = p
	}
	if f.polling = polled; len(p.polled) == 0 || p.polled[len(p.polled)-1] != f {
		p.polled = append(p.polled, f)
	}

	for _, other := range p.hidden {
		if other.hidesMessage() {
			other.Message.isMissed = true
			if !e.IsSilent() {
				e.missed = append(e.missed, other)
			}
		}
	}
	p.hidden = nil
}

// supersede notes that the function starts another wait of a type.
func (e *Execution) supersede(messageType string) {
	p := e.polls[messageType]
	if p == nil {
		return
	}

	for _, f := range p.polled {
		if f.polling == polled {
			f.polling, p.superseded = superseded, append(p.superseded, f)
			e.noteIfHidden(f)
		}
	}
	p.polled = nil
}

func (f *Future) hidesMessage() bool { return f.polling == superseded && f.Message != nil }

func (e *Execution) noteIfHidden(f *Future) {
	if f.hidesMessage() {
		p := e.polls[f.Name]
		p.hidden = append(p.hidden, f)
	}
}

// SuspendPolled suspends the waits of a type that are not in use, which frees their messages.
func (e *Execution) SuspendPolled(messageType string) {
	p := e.polls[messageType]
	if p == nil {
		return
	}

	var abandoned []*Future
	for _, f := range append(p.superseded, p.polled...) {
		if f.polling != inUse {
			abandoned = append(abandoned, f)
		}
	}
	delete(e.polls, messageType)
	e.suspend(abandoned...)
}

// forbidMissed takes the waits whose signals the function leaves unread when it returns.
func (e *Execution) forbidMissed(waits []*Future) {
	for _, f := range waits {
		if f.hidesMessage() && f.Message.isMissed {
			e.abortAt(f.source, "this wait has taken the signal %s, which later checks with Done have "+
				"missed; take it with Poll before the function returns, and retry", f.Name)
		}
	}
}
