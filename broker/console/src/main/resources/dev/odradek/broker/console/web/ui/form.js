import { h, useLayoutEffect, useRef, useState } from './dom.js'
import { post } from './server.js'
import { ErrorMessage, notify } from './states.js'
import { isTypeable, UntrustedText } from './text.js'

let lastFieldId = 0

/**
 * A form field with its label.
 *
 * @param options renders a select element; each option is a value or a `[value, text]` pair
 * @param hint help text below the field
 */
export function Field({ label, hint, options, lines, defaultValue, ...input }) {
  const id = useRef(null)
  id.current ??= `field-${++lastFieldId}`
  const hintId = hint && `${id.current}-hint`
  const attributes = { id: id.current, 'aria-describedby': hintId, autocomplete: 'off', spellcheck: false, ...input }
  const control = inputElement(attributes, { options, lines, defaultValue })
  const name = h('label', { for: id.current }, label)
  return h(
    'div',
    { class: input.type === 'checkbox' ? 'field check' : 'field' },
    input.type === 'checkbox' ? [control, name] : [name, control],
    hint && h('small', { id: hintId }, hint)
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

/** A checkbox for a toolbar, outside a form. */
export const Checkbox = ({ label, checked, onChange }) =>
  h('label', { class: 'check' }, h('input', { type: 'checkbox', checked, onChange }), label)

/** Returns the values of a form, keyed by field name. */
export const formValues = form => Object.fromEntries(new FormData(form))

/**
 * Returns `{ set, delete }` for the fields that were edited or cleared, so that saving a form neither rewrites the other
 * values nor undoes concurrent changes to them.
 *
 * @param initial the values that the form showed, by field name
 */
export function changesOf(fields, initial) {
  // A single-line field drops the line breaks of its initial value.
  const shown = name => String(initial[name] ?? '').replace(/[\r\n]/g, '')
  const edited = Object.keys(initial).filter(name => fields[name] !== shown(name))
  if (edited.length === 0) throw new Error('Enter or change at least one value.')
  return {
    set: Object.fromEntries(edited.filter(name => fields[name] !== '').map(name => [name, fields[name]])),
    delete: edited.filter(name => fields[name] === '')
  }
}

/** A modal dialog. Escape closes it, and closing restores the focus. */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef()
  useLayoutEffect(() => {
    const element = dialog.current
    element.showModal()
    return () => element.close()
  }, [])
  const handleCancel = event => {
    event.preventDefault()
    onClose()
  }
  return h('dialog', { ref: dialog, onCancel: handleCancel, 'aria-label': title }, h('h2', null, title), children)
}

/**
 * A dialog with a form that confirms a change.
 *
 * @param action the label of the submit button
 * @param confirmText a name that the user must type to confirm an irreversible change
 * @param onConfirm applies the change, given the form values, and returns the status message, or undefined if another
 *     step follows
 */
export function FormDialog({ title, action, confirmText, onConfirm, onClose, onSuccess, children }) {
  const [failure, setFailure] = useState()
  const isBusy = useRef(false)
  const [enteredText, setEnteredText] = useState('')
  const requiredText = confirmText == null || isTypeable(String(confirmText)) ? confirmText : action.toLowerCase()
  async function handleSubmit(event) {
    event.preventDefault()
    // Ignore repeated submits instead of disabling the button, which would lose the focus.
    if (isBusy.current) return
    isBusy.current = true
    setFailure(undefined)
    try {
      const message = await onConfirm(formValues(event.target))
      if (message === undefined) return
      onClose()
      notify(message)
      onSuccess?.()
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
      { onSubmit: handleSubmit },
      children,
      requiredText != null &&
        h(Field, {
          label: ['Type ', h('strong', null, h(UntrustedText, { text: requiredText })), ` to ${action.toLowerCase()}`],
          value: enteredText,
          autofocus: true,
          onInput: event => setEnteredText(event.target.value)
        }),
      failure && h(ErrorMessage, { failure }),
      h(
        'div',
        { class: 'buttons' },
        h('button', { type: 'button', onClick: onClose }, 'Cancel'),
        h(
          'button',
          {
            class: requiredText == null ? 'main' : 'danger',
            disabled: requiredText != null && enteredText !== String(requiredText)
          },
          action
        )
      )
    )
  )
}

/**
 * A button that opens a dialog.
 *
 * @param children a function that renders the dialog, given a callback that closes it
 */
export function DialogButton({ label, name, kind, children }) {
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

/** Returns a `FormDialog` action that posts `body(fields)` and returns the status message from `message`. */
export const postAction = (path, body, message) => async fields => {
  const request = body(fields)
  const response = await post(path, request)
  return message(request, response)
}
