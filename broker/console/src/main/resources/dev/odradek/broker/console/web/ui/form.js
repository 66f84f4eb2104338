import { h, useLayoutEffect, useRef, useState } from './dom.js'
import { post } from './server.js'
import { Problem, say } from './states.js'
import { canBeTyped, Typed } from './text.js'

let ids = 0

/**
 * A field with its label.
 *
 * @param options makes it a choice: values, or pairs of value and text
 * @param hint a line below it
 */
export function Field({ label, hint, options, lines, defaultValue, ...input }) {
  const id = useRef(null)
  id.current ??= `field-${++ids}`
  const described = hint && `${id.current}-hint`
  const shared = { id: id.current, 'aria-describedby': described, autocomplete: 'off', spellcheck: false, ...input }
  const control = inputElement(shared, { options, lines, defaultValue })
  const name = h('label', { for: id.current }, label)
  return h(
    'div',
    { class: input.type === 'checkbox' ? 'field check' : 'field' },
    input.type === 'checkbox' ? [control, name] : [name, control],
    hint && h('small', { id: described }, hint)
  )
}

function inputElement(attributes, { options, lines, defaultValue }) {
  if (options) {
    const pairs = options.map(each => (Array.isArray(each) ? each : [each, each]))
    const option = ([value, text]) => h('option', { key: value, value, defaultSelected: value === defaultValue }, text)
    return h('select', attributes, pairs.map(option))
  }
  if (lines) return h('textarea', { rows: lines, defaultValue, ...attributes })
  return h('input', { type: 'text', defaultValue, ...attributes })
}

/** A checkbox in a bar, outside of a form. */
export const Checkbox = ({ label, checked, onChange }) =>
  h('label', { class: 'check' }, h('input', { type: 'checkbox', checked, onChange }), label)

/** What somebody filled in, by the fields' names. */
export const filled = form => Object.fromEntries(new FormData(form))

/** A window above the page. It ends by Escape, and gives the focus back. */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef()
  useLayoutEffect(() => {
    const element = dialog.current
    element.showModal()
    return () => element.close()
  }, [])
  const cancelled = event => {
    event.preventDefault()
    onClose()
  }
  return h('dialog', { ref: dialog, onCancel: cancelled, 'aria-label': title }, h('h2', null, title), children)
}

/**
 * Asks before something is changed.
 *
 * @param action the verb on the button
 * @param typed a name that has to be typed, for what cannot be undone
 * @param act makes the change from what was filled in, and gives what to say about it; nothing
 *     when another step follows
 */
export function Ask({ title, action, typed, act, onClose, onDone, children }) {
  const [failure, setFailure] = useState()
  const isBusy = useRef(false)
  const [given, setGiven] = useState('')
  const word = typed == null || canBeTyped(String(typed)) ? typed : action.toLowerCase()
  async function submitted(event) {
    event.preventDefault()
    // A button that is disabled meanwhile would lose the focus.
    if (isBusy.current) return
    isBusy.current = true
    setFailure(undefined)
    try {
      const done = await act(filled(event.target))
      if (done === undefined) return
      onClose()
      say(done)
      onDone?.()
    } catch (e) {
      setFailure(e)
      isBusy.current = false
    }
  }
  return h(
    Dialog,
    { title, onClose },
    h(
      'form',
      { onSubmit: submitted },
      children,
      word != null &&
        h(Field, {
          label: ['Type ', h('strong', null, h(Typed, { text: word })), ` to ${action.toLowerCase()}`],
          value: given,
          autofocus: true,
          onInput: event => setGiven(event.target.value)
        }),
      failure && h(Problem, { failure }),
      h(
        'div',
        { class: 'buttons' },
        h('button', { type: 'button', onClick: onClose }, 'Cancel'),
        h(
          'button',
          { class: word == null ? 'main' : 'danger', disabled: word != null && given !== String(word) },
          action
        )
      )
    )
  )
}

/**
 * A button that opens a dialog.
 *
 * @param children makes the dialog from what closes it
 */
export function Opener({ label, name, kind, children }) {
  const [isOpen, setOpen] = useState(false)
  return [
    h(
      'button',
      { key: 'button', type: 'button', class: kind, 'aria-label': name, onClick: () => setOpen(true) },
      label
    ),
    isOpen && children(() => setOpen(false))
  ]
}

/** Sends what `body` makes, and says what was done. */
export const sends = (path, body, done) => async fields => {
  const sent = body(fields)
  const answer = await post(path, sent)
  return done(sent, answer)
}
