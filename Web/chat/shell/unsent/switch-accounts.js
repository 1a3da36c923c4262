import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { insteadOfSignIn, showStep, step, wayOut } from '../../base/ui/step.js'
import { warningFor } from './former-user.js'

/**
 * Asks in place of the sign-in form whether a former user's drafts and unsent messages may be deleted.
 * @param {HTMLElement} signIn @param {string} name @returns {Promise<boolean>}
 */
export const askToSwitch = (signIn, name) => insteadOfSignIn(signIn, t('Switch accounts'), (place, finish) => {
  const warning = element('p', { tabIndex: -1 }, warningFor(name))
  const form = step([warning], t('Switch accounts'), () => finish(true), 'login')
  form.append(wayOut(() => finish(false)))
  showStep(place, form)
})
