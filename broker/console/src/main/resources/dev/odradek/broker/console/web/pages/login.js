import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { Field, formValues } from '../ui/form.js'
import { post } from '../ui/server.js'
import { ErrorMessage } from '../ui/states.js'

/** The forms of the login methods, keyed by the names that the node uses. */
const METHODS = {
  password: {
    name: 'Password',
    prompt: 'Log in with the user name and password that your Kafka clients use.',
    fields: [
      { label: 'User', name: 'user', autocomplete: 'username' },
      { label: 'Password', name: 'password', type: 'password', autocomplete: 'current-password' }
    ]
  },
  oauthToken: {
    name: 'OAuth token',
    prompt: 'Paste an access token that your Kafka clients could use. The session ends when it expires.',
    fields: [{ label: 'Access token', name: 'token', type: 'password' }]
  },
  delegationToken: {
    name: 'Delegation token',
    prompt: 'Create a delegation token with the settings of your Kafka client, and paste its ID and HMAC.',
    command:
      'kafka-delegation-tokens.sh --bootstrap-server <broker> --command-config <client.properties> --create ' +
      '--max-life-time-period 3600000',
    fields: [
      { label: 'Token ID', name: 'tokenId' },
      { label: 'HMAC', name: 'hmac', type: 'password' }
    ]
  }
}

/**
 * Offers only the methods that the node accepts on this connection, so that no secret is sent unprotected and in vain.
 *
 * @param session the node's response to `me`
 */
export function Login({ session: { loginMethods, loginHints, loginFailure }, onSuccess }) {
  const [chosen, setChosen] = useState()
  const method = loginMethods.includes(chosen) ? chosen : loginMethods[0]
  const switchTo = each =>
    h('button', { key: each, type: 'button', onClick: () => setChosen(each) }, METHODS[each].name)
  const others = loginMethods.filter(each => each !== method)
  const hints = loginHints.map(hint => h('p', { key: hint }, `${hint}.`))
  return h(
    'main',
    { class: 'login' },
    h('img', { src: '/console/spool.svg', alt: '', width: 40, height: 40 }),
    h('h1', null, 'Odradek'),
    loginFailure && h(ErrorMessage, { failure: { message: `${loginFailure}.` } }),
    method
      ? h(LoginForm, { key: method, method: METHODS[method], onSuccess })
      : h('div', { role: 'alert' }, h('p', { class: 'problem' }, 'You cannot log in on this connection.'), hints),
    others.length > 0 && h('p', { class: 'other-methods' }, 'Or use:', others.map(switchTo)),
    method && hints.length > 0 && h('details', null, h('summary', null, 'Other ways to log in'), hints)
  )
}

function LoginForm({ method: { prompt, command, fields }, onSuccess }) {
  const [failure, setFailure] = useState()
  const isBusy = useRef(false)
  const form = useRef()
  useLayoutEffect(() => form.current.elements[0].focus(), [])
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
  return [
    h('p', { key: 'prompt' }, prompt),
    command && h('p', { key: 'command' }, h('code', null, command)),
    h(
      'form',
      { key: 'form', ref: form, onSubmit: handleSubmit },
      fields.map(field => h(Field, { key: field.name, required: true, ...field })),
      failure && h(ErrorMessage, { failure }),
      h('button', { class: 'main' }, 'Log in')
    )
  ]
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
