import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { richText } from '../../base/text/rich-text.js'
import { openDialog } from '../../base/ui/dialog.js'

/** How to format a message, and what the keys do. */
export function show(hasKeys = true) {
  const control = /Mac|iP/.test(navigator.platform) ? '⌘' : t('Ctrl')
  const formats = [
    [`*${t('bold')}*`, 'B'], [`_${t('italic')}_`, 'I'], [`~${t('struck')}~`, '⇧ X'], [`\`${t('Code')}\``, 'E'],
    [`[${t('Link')}](https://example.org)`, 'K'], [`> ${t('Quote')}`], [`- ${t('List')}`],
  ].map(([text, key]) => row(richText(text), text.replace('example.org', '…'), key && `${control} ${key}`))
  const keys = [
    [t('New line'), '⇧ ↵'], [t('Edit your last message'), '↑'], [t('Search'), `${control} K`],
    [t('Previous or next chat'), 'Alt ↑ ↓'], [t('Previous or next unread chat'), 'Alt ⇧ ↑ ↓'],
    [t('Scroll the messages'), '⇞ ⇟'], [t('Reply to the selected message'), 'R'], [t('Reply in thread'), 'T'],
    [t('Select several messages'), t('Space bar')],
    [t('Back to where you were'), 'End'],
    [t('Send later'), `${control} ⇧ ↵`], [t('Formatting and keys'), `${control} /`],
  ].map(([what, key]) => row(what, '', key))
  const others = [row(t('Code block'), '```'), row(t('Notify everybody'), '@all'), row('🎉', ':tada:')]
  if (!hasKeys) {
    return void openDialog(t('Formatting'), element('ul', { className: 'help without-keys' }, ...formats, ...others))
  }
  openDialog(t('Formatting and keys'),
    element('small', {}, t('Type the signs, or select words and press the keys.')),
    element('ul', { className: 'help' }, ...formats, ...others), element('ul', { className: 'help' }, ...keys))
}

/** @param {Node | string} result @param {string} typed @param {string} [key] */
const row = (result, typed, key = '') => element('li', {},
  element('div', {}, result), element('code', { dir: typed.includes('://') ? 'ltr' : 'auto' }, typed), element('kbd', { dir: 'ltr' }, key))
