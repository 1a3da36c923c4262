import { Follower, element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { onNewDay } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'

/** The beginning of a list, for the first screen. It calls `load` each time it comes into view. */
export class Teaser extends Follower {
  connectedCallback() {
    const inView = new IntersectionObserver(entries => entries.at(-1)?.isIntersecting && this.load())
    inView.observe(this)
    this.untilRemoved(
      roost.on('status', status => status === 'online' && this.offsetParent && this.load()),
      onNewDay(() => this.offsetParent && this.load()),
      () => inView.disconnect())
  }

  /** Subclasses fetch their rows here, and call `show`. */
  async load() {}

  /**
   * Without rows it is empty.
   * @param {string} title @param {Node[]} rows @param {string | null} dialog has the whole list, if that is longer
   */
  show(title, rows, dialog) {
    const all = element('button', { type: 'button', className: 'link', hidden: !dialog }, t('Show more'))
    all.dataset.show = dialog ?? ''
    this.replaceChildren(...(rows.length ? [element('h3', {}, title), element('ul', {}, ...rows), all] : []))
  }
}
