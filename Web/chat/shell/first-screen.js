import { loadMarkup } from '../base/markup.js'
import { loadStyles } from '../base/styles.js'

const STYLES = [
  'shell/styles/frame.css', 'base/styles/colors.css', 'base/styles/base.css', 'shell/styles/messenger.css',
]

/**
 * Loads the markup and the styles that the element needs before it can show anything.
 * @param {string} language goes before the browser's
 */
export const loadFirstScreen = language =>
  Promise.all([loadMarkup('shell/messenger.html', language), loadStyles(STYLES)])
