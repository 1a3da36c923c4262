import { draw } from '../draw/draw.js'
import { html } from '../draw/elements.js'
import { command } from './command.js'
import { GroupChoice } from './group-choice.js'

const { dialog, form, h2, p, label, input, select, option, button, strong, div } = html

/**
 * A change by the operator. It is asked for twice, and what cannot be undone by typing a name.
 * It may ask for `fields`, and end in a `secret` that is shown only once. Without `text`, that is just a report.
 * A `preview` asks the node what the change would do, and it cannot be made before the answer is shown.
 * @typedef {{
 *   title: string, what: string, button: string, typed?: string, isGrave?: boolean, fields?: Field[],
 *   carryOut: (admin: import('../model/admin.js').Admin, values: Values) => Promise<unknown>, done: string,
 *   secret?: (answer: any, values: Values) => Secret | null, nextPage?: string,
 *   preview?: (admin: import('../model/admin.js').Admin) => Promise<Preview>
 * }} Change
 * @typedef {{
 *   name: string, label: string, value: string, minlength?: number, isOptional?: boolean, choices?: Values,
 *   groups?: import('../model/groups.js').Group[]
 * }} Field
 * @typedef {{ what: string, fields: Field[] }} Preview
 * @typedef {Record<string, string>} Values
 * @typedef {{ title: string, what: string, text: string | null }} Secret
 */

/**
 * @param {Change} change
 * @param {import('../model/admin.js').Admin} admin
 * @returns {Promise<boolean>} whether it was made
 */
export function confirm(change, admin) {
  const box = /** @type {HTMLDialogElement} */ (dialog({ 'aria-labelledby': 'change' }))
  /** @type {{ isBusy?: boolean, refusal?: string }} */
  let state = {}
  /** @type {Preview | undefined} */
  let preview
  const fields = (change.fields ?? []).map((one) => {
    if (!one.groups) return () => field(one)
    // An answer that comes late must not replace the secret.
    const choice = new GroupChoice(admin, one.groups, () => isMade || show(state))
    return () => choice.draw(one.name, one.label)
  })
  /** @param {typeof state} next */
  function show(next) {
    state = next
    const { isBusy = false, refusal } = state
    const disabled = isBusy || Boolean(change.preview && !preview)
    draw(
      box,
      form(
        { method: 'dialog', onsubmit: submit },
        h2({ id: 'change' }, change.title),
        p(change.what),
        change.preview && div({ role: 'status' }, preview && p(preview.what)),
        preview?.fields.map(field),
        fields.map((drawField) => drawField()),
        change.typed &&
          label(
            'To confirm, type ',
            strong(change.typed),
            input({
              name: 'typed',
              autocomplete: 'off',
              autocapitalize: 'off',
              spellcheck: 'false',
              pattern: exactly(change.typed),
              required: true,
              title: change.typed,
            }),
          ),
        refusal && p({ class: 'refusal', role: 'alert' }, refusal),
        p({ class: 'hint' }, 'This is written to the audit log.'),
        div(
          { class: 'buttons' },
          button({ type: 'button', onclick: () => box.close() }, 'Cancel'),
          button({ class: change.isGrave ? 'grave' : 'main', disabled }, isBusy ? 'Working…' : change.button),
        ),
      ),
    )
  }
  let isMade = false
  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault()
    const entered = new FormData(/** @type {HTMLFormElement} */ (event.target))
    const values = /** @type {Values} */ (Object.fromEntries(entered))
    show({ isBusy: true })
    try {
      const answer = await change.carryOut(admin, values)
      isMade = true
      const secret = change.secret?.(answer, values)
      if (secret) reveal(box, secret)
      else box.close()
    } catch (error) {
      refuse(/** @type {Error} */ (error))
    }
  }
  const refuse = (/** @type {Error} */ error) => show({ refusal: `Refused: ${error.message}` })
  show({})
  change.preview?.(admin).then((answer) => {
    preview = answer
    show({})
  }, refuse)
  document.body.append(box)
  box.showModal()
  // What is typed replaces a suggestion.
  const typing = /** @type {HTMLInputElement | null} */ (box.querySelector('input:not([type])'))
  typing?.select()
  return new Promise((resolve) =>
    box.addEventListener('close', () => {
      box.remove()
      resolve(isMade)
    }),
  )
}

/** @param {Field} field */
function field({ name, label: words, value, minlength, isOptional, choices }) {
  const options = Object.entries(choices ?? {}).map(([one, text]) =>
    option({ value: one, selected: one === value }, text),
  )
  const typing = { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', required: !isOptional }
  return label(words, choices ? select({ name }, options) : input({ name, value, minlength, ...typing }))
}

/** @param {HTMLDialogElement} box @param {Secret} secret */
function reveal(box, { title, what, text }) {
  box.replaceChildren(
    div(
      { class: 'secret' },
      h2({ id: 'change' }, title),
      p(text && 'Copy it now: it cannot be shown again. ', what),
      text && command(text),
      div({ class: 'buttons' }, button({ type: 'button', class: 'main', onclick: () => box.close() }, 'Done')),
    ),
  )
  box.querySelector('button')?.focus()
}

const exactly = (/** @type {string} */ text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')
