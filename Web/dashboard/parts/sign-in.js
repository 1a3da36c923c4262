import { html } from '../draw/elements.js'

const { section, form, h1, p, label, input, button, code } = html

/**
 * Beyond loopback the admin port wants a token, or a login at an identity provider.
 * @param {import('../model/admin.js').Admin} admin
 * @param {import('../model/login.js').Login} login
 * @param {() => void} done
 */
export function signIn(admin, login, done) {
  /** @param {SubmitEvent} event */
  const submit = (event) => {
    event.preventDefault()
    admin.token = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('token')).trim()
    login.problem = ''
    done()
  }
  const hasProvider = login.providers.length > 0
  const unknown = hasProvider ? 'The sign-in has ended, or this token is not known here.' : 'This token is not known here.'
  return section(
    { class: 'sign-in' },
    form(
      { onsubmit: submit },
      h1('Who is there?'),
      ...login.providers.map(({ name, label }) =>
        button({ type: 'button', class: 'main', onclick: () => login.begin(name) }, `Sign in with ${label}`),
      ),
      login.problem && p({ class: 'refusal', role: 'alert' }, `The sign-in failed because ${login.problem}.`),
      p(
        hasProvider ? 'Or enter a token: ' : 'This node asks operators for a token: ',
        code('security.admin_token'),
        ' in cluster.json, or one of ',
        code('admin_tokens'),
        '.',
      ),
      label(
        'Token',
        input({ name: 'token', type: 'password', autocomplete: 'current-password', required: true, minlength: 16 }),
      ),
      admin.token && !login.problem && p({ class: 'refusal', role: 'alert' }, unknown),
      p({ class: 'hint' }, 'It is kept until this tab is closed.'),
      button({ class: hasProvider ? '' : 'main' }, 'Go on'),
    ),
  )
}
