import { element } from '../dom.js'
import { t } from '../language.js'
import { routeOf } from '../route.js'

/** Asks before something that can't be undone. Gives the chosen answer, or null. `details` follow the question. */
export function ask(question, answers, ...details) {
  const dialog = element('dialog', { className: 'ask', ariaLabel: question },
    element('form', { method: 'dialog' },
      element('p', {}, question), ...details,
      ...answers.map(answer => element('button', { value: answer, className: 'danger' }, answer)),
      element('button', { value: '', autofocus: true }, t('Cancel'))))
  routeOf().showOnTop(dialog)
  return new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue || null)))
}
