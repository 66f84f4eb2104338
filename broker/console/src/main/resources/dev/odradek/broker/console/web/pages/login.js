import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { Field, formValues } from '../ui/form.js'
import { post } from '../ui/server.js'
import { ErrorMessage } from '../ui/states.js'

/**
 * @param obstacle why the node rejects all passwords on this connection; the form is then hidden so that none is sent
 */
export function Login({ obstacle, onSuccess }) {
  const [failure, setFailure] = useState()
  const isBusy = useRef(false)
  const form = useRef()
  useLayoutEffect(() => form.current?.elements.user.focus(), [])
  async function handleSubmit(event) {
    event.preventDefault()
    if (isBusy.current) return
    isBusy.current = true
    setFailure(undefined)
    try {
      await post('login', formValues(event.target))
      onSuccess()
    } catch (e) {
      setFailure(e)
      isBusy.current = false
    }
  }
  return h(
    'main',
    { class: 'login' },
    h('img', { src: '/console/spool.svg', alt: '', width: 40, height: 40 }),
    h('h1', null, 'Odradek'),
    obstacle
      ? h(ErrorMessage, { failure: { message: obstacle } })
      : h('p', null, 'Log in with the user name and password that your Kafka clients use.'),
    !obstacle &&
      h(
        'form',
        { ref: form, onSubmit: handleSubmit },
        h(Field, { label: 'User', name: 'user', required: true, autocomplete: 'username' }),
        h(Field, {
          label: 'Password',
          name: 'password',
          type: 'password',
          required: true,
          autocomplete: 'current-password'
        }),
        failure && h(ErrorMessage, { failure }),
        h('button', { class: 'main' }, 'Log in')
      )
  )
}

/** The banner on every page of a console that needs no login. */
export const OpenAccessWarning = () =>
  h(
    'p',
    { class: 'problem open-access', role: 'note' },
    'No login: everyone who can reach this port can read, change and delete all data. Use ',
    h('code', null, 'odradek.http.console.anonymous=everyone'),
    ' only for development.'
  )
