import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { FILES } from '../../base/storage.js'
import { insteadOfSignIn, showStep, step, wayOut } from '../../base/ui/step.js'
import { codeField, enrol } from './enrol.js'

const styled = new Promise(resolve => document.head.append(
  element('link', {
    rel: 'stylesheet', href: `${FILES}shell/second-factor/second-factor.css`, onload: resolve, onerror: resolve,
  })))

/**
 * Asks for the code after the right password.
 * @param {HTMLElement} signIn @param {string} username @param {string} password
 * @returns {Promise<boolean>} whether the user is signed in
 */
export function askForCode(signIn, username, password) {
  return insteadOfSignIn(signIn, t('Second factor'), (place, finish) => {
    const login = (/** @type {string} */ code) => roost.login(username, password, { code }).then(() => finish(true))
    const form = step([codeField()], t('Sign in'), ({ code }) => login(code), 'factor')
    form.append(element('p', {}, element('small', {}, t('Lost both? Ask whoever runs this server.'))),
      wayOut(() => finish(false)))
    showStep(place, form)
  })
}

/**
 * Enrols somebody who cannot sign in without a second factor.
 * @param {HTMLElement} signIn @param {string} password @returns {Promise<boolean>} whether the user is signed in
 */
export async function enrolFirst(signIn, password) {
  const [key] = await Promise.all([roost.totp.begin(password), styled])
  return insteadOfSignIn(signIn, t('Your team requires a second factor'), (place, finish) => enrol(place, key, finish))
}
