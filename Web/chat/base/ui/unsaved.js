import { listen } from '../dom.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { ask } from './ask.js'

// A dialog in which the user has typed something asks before it closes. Every field is covered without doing anything.
// A form that stays open after it has saved uses `beginSaving`, and `dialog.close()` never asks.

/** @typedef {HTMLInputElement | HTMLTextAreaElement} Field */

/** The `returnValue` of a dialog whose text the user has agreed to discard. */
export const DISCARDED = 'discarded'
/** Searches, passwords and codes are not worth a question, and neither is a field that says so. */
const EXEMPT = '[type=search], [type=password], [autocomplete$=password], [autocomplete=one-time-code], ' +
  '[data-unguarded], [data-unguarded] *'

/** @type {WeakMap<Field, string>} The value that each field had before the user changed it, or when it was saved. */
const savedValues = new WeakMap()

/** @param {Element} place @returns {Field[]} */
const fieldsIn = place => [.../** @type {NodeListOf<Field>} */ (place.querySelectorAll('input, textarea'))]
  .filter(field => ['text', 'textarea', 'url', 'email', 'tel'].includes(field.type) && !field.matches(EXEMPT))

/**
 * Whether a field below `place` has text that the user has typed and not saved.
 * @param {Element} place
 */
export const hasUnsaved = place => fieldsIn(place)
  .some(field => field.value.trim() && savedValues.has(field) && savedValues.get(field) !== field.value)

/**
 * For a field that opens with text which was typed earlier.
 * @param {Field} field @param {string} savedValue
 */
export const setSavedValue = (field, savedValue) => savedValues.set(field, savedValue)

/**
 * Call this when a form is submitted, and its result once that has succeeded. What is typed in between stays unsaved.
 * @param {Element} form @returns {() => void}
 */
export function beginSaving(form) {
  const submitted = new Map(fieldsIn(form).map(field => [field, field.value]))
  return () => submitted.forEach((value, field) => {
    if (field.value === value) savedValues.delete(field)
    else savedValues.set(field, value)
  })
}

/**
 * Closes a dialog as Escape does, so that it can ask first.
 * @param {HTMLDialogElement} dialog
 */
export function requestClose(dialog) {
  if (dialog.dispatchEvent(new Event('cancel', { cancelable: true }))) dialog.close()
}

/**
 * Makes a dialog ask before unsaved text is lost, and keeps the page from reloading meanwhile.
 * @param {HTMLDialogElement} dialog
 */
export function guardUnsaved(dialog) {
  let isAsking = false
  dialog.addEventListener('beforeinput', ({ target }) => {
    const field = /** @type {Field} */ (target)
    if (!savedValues.has(field)) savedValues.set(field, field.value)
  })
  dialog.addEventListener('cancel', event => {
    // The event of a file picker bubbles up to here.
    if (event.target !== dialog || !event.cancelable || !hasUnsaved(dialog)) return
    event.preventDefault()
    if (!isAsking) askToDiscard()
  })
  // Browsers do not let a page refuse two close requests in a row, so Escape must not become one.
  dialog.addEventListener('keydown', event => {
    if (event.key !== 'Escape' || event.defaultPrevented || event.isComposing || !hasUnsaved(dialog)) return
    if (/** @type {Element} */ (event.target).closest('[popover]')) return
    event.preventDefault()
    requestClose(dialog)
  })
  dialog.addEventListener('close', listen(window, 'beforeunload', (/** @type {Event} */ event) => {
    if (roost.me && dialog.isConnected && hasUnsaved(dialog)) event.preventDefault()
  }))

  async function askToDiscard() {
    const { closedBy } = dialog
    isAsking = true
    // Otherwise, the request that closes the question could close this dialog too.
    dialog.closedBy = 'none'
    const isDiscarded = await ask(t('Discard what you have typed?'), [t('Discard')])
    dialog.closedBy = closedBy
    isAsking = false
    if (isDiscarded) dialog.close(DISCARDED)
  }
}
