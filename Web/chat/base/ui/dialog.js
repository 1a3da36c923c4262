import { element, icon, layer, listen } from '../dom.js'
import { locale, t } from '../language.js'
import { needStyles } from '../on-demand.js'
import { routeOf } from '../route.js'
import { duration, nameOf } from '../text/summary.js'
import { beginSaving, guardUnsaved, hasUnsaved, requestClose } from './unsaved.js'

needStyles('base/styles/dialogs.css')

const PAUSE_MS = 200

/** A page on top of the page. Escape, Back, the cross and a click beside it close it, or ask if text is unsaved. */
export function openDialog(title, ...content) {
  const dialog = dialogWith(title, content)
  dialog.closedBy = 'any'
  if (!('closedBy' in HTMLDialogElement.prototype)) closeOnClickBeside(dialog)
  routeOf().showOnTop(dialog)
  dialog.focus()
  return dialog
}

/**
 * Opens a page beside the chat, which stays in use, or as a dialog where there is no room. There is one such panel at a
 * time. It closes when the user leaves the chat that it is about.
 * @param {string | null} conversationId null if it is about no chat
 */
export function openPanel(conversationId, title, ...content) {
  const route = routeOf()
  const app = layer().querySelector(':scope > #app')
  if (!app || !getComputedStyle(app).getPropertyValue('--has-room')) return openDialog(title, ...content)
  if (route.panel) requestClose(route.panel)
  const panel = app.appendChild(dialogWith(title, content))
  const stops = [
    listen(route, 'change', () => {
      if (!routeOf(panel)) panel.close()
      else if (conversationId && route.open !== conversationId) requestClose(panel)
    }),
    listen(app, 'keydown', event => {
      if (event.key !== 'Escape' || event.defaultPrevented || app.parentNode.querySelector('[popover]')) return
      event.preventDefault()
      requestClose(panel)
    }),
  ]
  panel.addEventListener('close', () => {
    panel.remove()
    for (const stop of stops) stop()
    if (route.panel !== panel) return
    route.showPanel(null)
    // The chat may have been hidden behind the thread, and typing must not go there unnoticed.
    if (route.thread) app.querySelector('roost-thread textarea')?.focus()
  })
  route.showPanel(panel)
  panel.show()
  panel.focus()
  return panel
}

function dialogWith(title, content) {
  const heading = element('h2', { dir: 'auto' }, title)
  const close = () => requestClose(dialog)
  const cross = element('button', { type: 'button', className: 'icon', onclick: close }, icon('close', t('Close')))
  const dialog = element('dialog', { ariaLabel: title, tabIndex: -1 }, element('header', {}, heading, cross), ...content)
  guardUnsaved(dialog)
  return dialog
}

/** Does what `closedBy` asks for, which Safari lacks. Dragging a selection out of the dialog is no such click. */
function closeOnClickBeside(dialog) {
  let isBeside = false
  dialog.addEventListener('pointerdown', ({ target, x, y }) => {
    const { left, right, top, bottom } = dialog.getBoundingClientRect()
    isBeside = target === dialog && (x < left || x > right || y < top || y > bottom)
  })
  dialog.addEventListener('click', ({ target }) => {
    if (isBeside && target === dialog && dialog.closedBy === 'any') requestClose(dialog)
  })
}

const alphabet = new Intl.Collator(locale, { numeric: true })

/** Compares people for a list, by the alphabet of the user's language. */
export const byName = (one, other) =>
  alphabet.compare(nameOf(one), nameOf(other)) || alphabet.compare(one.username, other.username)

/** A form with one purpose. `submit` gets its fields' values, and resolves to true if it has saved them. */
export function form(properties, fields, label, submit) {
  const button = element('button', { className: 'primary' }, label)
  const made = element('form', properties, ...fields, button)
  made.addEventListener('submit', async event => {
    event.preventDefault()
    if (button.disabled) return
    button.disabled = true
    const markSaved = beginSaving(made)
    try {
      if (await submit(Object.fromEntries(new FormData(made)), made)) markSaved()
    } finally {
      button.disabled = false
    }
  })
  return made
}

export const field = (label, properties) =>
  element('label', {}, label, element('input', { dir: 'auto', ...properties }))

/** Calls `search` when the typing pauses. */
export function searchField(label, search) {
  const made = element('input', {
    type: 'search', placeholder: label, ariaLabel: label, autocomplete: 'off', dir: 'auto',
  })
  let timer
  made.addEventListener('input', () => {
    clearTimeout(timer)
    timer = setTimeout(search, PAUSE_MS)
  })
  return made
}

export const wideButton = (name, label, onclick) =>
  element('button', { type: 'button', className: 'wide', onclick }, icon(name), label)

export const option = (label, properties, detail = '') =>
  element('label', { className: 'option' }, element('input', { type: 'checkbox', ...properties }), label,
    element('small', { hidden: !detail }, detail))

/** Choices for `select`, in seconds. `none` is the text for 0. */
export const durations = (none, times) =>
  ({ ...Object.fromEntries(times.map(seconds => [seconds, duration(seconds)])), 0: none })

/** One of several; `choices` are the texts by their values. */
export function select(label, choices, chosen, change = _value => {}) {
  const options = Object.entries(choices).map(([value, text]) =>
    element('option', { value, selected: value === String(chosen) }, text))
  return element('label', {}, label, element('select', { onchange: ({ target }) => change(target.value) }, ...options))
}

/** It asks the server only once it is unfolded. Content with unsaved text stays while it is folded. */
export function section(title, content) {
  const made = element('details', { name: 'settings' }, element('summary', {}, title))
  made.addEventListener('toggle', async () => {
    if (hasUnsaved(made)) return
    const shown = made.open && await content()
    made.children[1]?.remove()
    if (shown && made.open) made.append(shown)
  })
  return made
}
