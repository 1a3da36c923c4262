import { element, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { field, openDialog, option } from '../../base/ui/dialog.js'
import { draftOf, keepDraft } from '../../conversation/drafts.js'
import { MAX_OPTIONS, problemsOf, tidy, withSpareField } from './options.js'

/**
 * @typedef {{ question: string, options: string[], multiple: boolean }} Typed
 * @typedef {(text: string, poll: { options: string[], multiple: boolean }) => Promise<boolean>} Send
 */

export const styles = 'features/polls/polls.css'

/**
 * The dialog in which one writes a poll. Until it is sent, what is typed is kept as a draft beside that of the chat.
 * @param {string} chatKey @param {Send} send resolves to false if the poll could not be handed over
 */
export function show(chatKey, send) {
  const key = `${chatKey}/poll`
  const begun = readDraft(key)
  const question = field(t('Question'), { value: begun.question, autocomplete: 'off', enterKeyHint: 'next' })
  const rows = element('div')
  const limit = element('small', { role: 'status' })
  const multiple = option(t('Allow several answers'), { checked: begun.multiple })
  const button = element('button', { className: 'primary' }, t('Send'))
  const form = element('form', { className: 'new-poll', oninput: changed, onkeydown: next, onsubmit: submit },
    withProblem(question, 'question'), element('fieldset', {}, element('legend', {}, t('Options')), rows, limit),
    multiple, button)
  /** @returns {HTMLInputElement[]} The question's field, and then those of the options. */
  const inputs = () => [question.control, ...rows.querySelectorAll('input')]
  const options = () => inputs().slice(1).map(({ value }) => value)
  /** What is missing is not pointed out before the user has tried to send. */
  let wasSubmitted = false

  // The draft keeps what is typed, so closing loses nothing.
  form.toggleAttribute('data-unguarded')
  drawFields(begun.options)
  check()
  const dialog = openDialog(t('New poll'), form)
  question.control.focus()

  function changed() {
    drawFields(options())
    check()
    /** @type {Typed} */
    const typed = { question: question.control.value, options: options(), multiple: multiple.control.checked }
    keepDraft(key, { text: typed.question || typed.options.some(Boolean) ? JSON.stringify(typed) : '' })
  }

  /** @param {string[]} typed */
  function drawFields(typed) {
    const wanted = withSpareField(typed)
    while (rows.children.length < wanted.length) rows.append(optionRow(rows.children.length, wanted))
    while (rows.children.length > wanted.length && !rows.lastChild.matches(':focus-within')) rows.lastChild.remove()
    write(limit, wanted[MAX_OPTIONS - 1] ? t('A poll can have {count} options.', { count: MAX_OPTIONS }) : '')
  }

  /** Says below each field what is wrong with it. Returns the first field that has a problem. */
  function check() {
    const lacksQuestion = wasSubmitted && !question.control.value.trim()
    const problems = [lacksQuestion ? t('Write a question.') : '', ...problemsOf(options(), wasSubmitted)]
    form.querySelectorAll('.error').forEach((/** @type {Element} */ line, /** @type {number} */ index) => {
      write(line, problems[index])
      inputs()[index].setAttribute('aria-invalid', String(Boolean(problems[index])))
    })
    return inputs()[problems.findIndex(Boolean)]
  }

  /**
   * Enter goes on to the next field, so that it does not send half a poll. In the last field it sends.
   * @param {KeyboardEvent} event
   */
  function next(event) {
    const index = inputs().findIndex(input => input === event.target)
    if (event.key !== 'Enter' || index < 0 || !inputs()[index + 1]) return
    event.preventDefault()
    inputs()[index + 1].focus()
  }

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault()
    if (button.ariaBusy) return
    wasSubmitted = true
    const wrong = check()
    if (wrong) return wrong.focus()
    button.ariaBusy = 'true'
    const poll = { options: options().map(tidy).filter(Boolean), multiple: multiple.control.checked }
    const isSent = await send(question.control.value.trim(), poll)
    button.ariaBusy = null
    if (!isSent) return
    keepDraft(key, { text: '' })
    dialog.close()
  }
}

/** @param {string} key @returns {Typed} */
function readDraft(key) {
  const { text } = draftOf(key)
  return text ? JSON.parse(text) : { question: '', options: [], multiple: false }
}

/** @param {number} index @param {string[]} values */
function optionRow(index, values) {
  const label = t('Option {number}', { number: index + 1 })
  const input = element('input', {
    value: values[index], ariaLabel: label, placeholder: label, dir: 'auto', autocomplete: 'off', enterKeyHint: 'next',
  })
  return withProblem(input, index)
}

/**
 * A field with the line that describes its problem.
 * @param {HTMLElement} control an input, or the label around one @param {string | number} name
 */
function withProblem(control, name) {
  const line = element('p', { id: `poll-problem-${name}`, className: 'error', ariaLive: 'polite' })
  const input = control.querySelector('input') ?? control
  input.setAttribute('aria-describedby', line.id)
  return element('div', {}, control, line)
}
