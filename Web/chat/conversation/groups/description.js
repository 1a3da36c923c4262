import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'

/** The server's limit. */
const MAX_LENGTH = 500

/**
 * The field of a form in which an admin says what a group is about.
 * @param {string | null} [value] @returns {HTMLElement}
 */
export const descriptionField = value => element('label', {}, t('Description'),
  element('textarea', { name: 'description', value: value ?? '', maxLength: MAX_LENGTH, rows: 2, dir: 'auto' }))
