import { element } from './dom.js'
import { t } from './language.js'
import { routeOf } from './route.js'

/** Asks before something that can't be undone. Gives the chosen answer, or null. */
export function ask(question, answers) {
  const dialog = element('dialog', { className: 'ask', ariaLabel: question },
    element('form', { method: 'dialog' },
      element('p', {}, question),
      ...answers.map(answer => element('button', { value: answer, className: 'danger' }, answer)),
      element('button', { value: '', autofocus: true }, t('Cancel'))))
  routeOf().showOnTop(dialog)
  return new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue || null)))
}
