import { element, listen, write } from '../dom.js'
import { explain } from '../errors.js'
import { t } from '../language.js'
import { beginSaving } from './unsaved.js'

/** @typedef {Record<string, string>} Values */

/**
 * A form that keeps the reason for a failure above its button. It works in a dialog and on the sign-in page.
 * @param {(Node | string)[]} content @param {string} label @param {(values: Values) => unknown} submit
 * @param {string} doing what `explain` takes @returns {HTMLFormElement}
 */
export function step(content, label, submit, doing) {
  const problem = element('p', { className: 'error', role: 'alert' })
  const button = element('button', { className: 'primary' }, label)
  const form = element('form', { className: 'step' }, ...content, problem, button)
  form.addEventListener('submit', async (/** @type {Event} */ event) => {
    event.preventDefault()
    // A disabled button would lose the focus.
    if (button.ariaBusy) return
    button.ariaBusy = 'true'
    write(problem, '')
    const markSaved = beginSaving(form)
    try {
      await submit(/** @type {Values} */ (Object.fromEntries(new FormData(form))))
      markSaved()
    } catch (/** @type {any} */ error) {
      write(problem, explain(error, doing))
      const wrong = form.querySelector(error.code === 'wrong_code' ? '[name=code]' : 'input')
      wrong?.focus()
      wrong?.select()
      problem.scrollIntoView({ block: 'nearest' })
    }
    button.ariaBusy = null
  })
  return form
}

/**
 * Shows the next step, and moves the focus into it.
 * @param {HTMLElement} place @param {HTMLElement} form
 */
export function showStep(place, form) {
  place.replaceChildren(form)
  const first = /** @type {HTMLElement | null} */ (form.querySelector('[tabindex], input:not([hidden]), button'))
  first?.focus()
}

/** @param {() => void} onclick @returns {HTMLElement} */
export const wayOut = (onclick, label = t('Cancel')) =>
  element('button', { type: 'button', className: 'link', onclick }, label)

/**
 * Shows steps in place of the sign-in form, until they call `finish`.
 * @template Result
 * @param {HTMLElement} signIn @param {string} title
 * @param {(place: HTMLElement, finish: (result: Result) => void) => void} begin @returns {Promise<Result>}
 */
export function insteadOfSignIn(signIn, title, begin) {
  const [form, place] = [/** @type {HTMLElement} */ (signIn.firstElementChild), element('div')]
  const page = element('section', {}, form.firstElementChild?.cloneNode(), element('h1', {}, title), place)
  // The page must not update itself while the user is away in their authenticator app.
  const allowUpdates = listen(window, 'roost-update', (/** @type {Event} */ event) => event.preventDefault())
  form.hidden = true
  signIn.hidden = false
  signIn.append(page)
  return new Promise(finish => begin(place, finish)).finally(() => {
    allowUpdates()
    page.remove()
    form.hidden = false
  })
}
