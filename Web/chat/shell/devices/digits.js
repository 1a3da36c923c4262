import { element } from '../../base/dom.js'

/**
 * The two digits that both devices show, below a sentence about them. A step moves the focus here, so that a screen
 * reader speaks both, and Enter presses no button by accident.
 * @param {string} sentence @param {string} digits @returns {HTMLElement}
 */
export const digitsToCompare = (sentence, digits) => element('div', { className: 'link-digits', tabIndex: -1 },
  element('p', {}, sentence), element('strong', { dir: 'ltr' }, digits))
