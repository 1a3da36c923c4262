import { element, icon, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { day, sameDay } from '../../base/text/time.js'

export const styles = 'features/history/history.css'

/** A day's own heading that is this near the top of the view replaces the floating date, which would cover it. */
const HEADING_NEAR_PIXELS = 48

/** The date fades once the list has stood still for this long, because it covers a message. */
const FADES_AFTER_MS = 2000

/** A button over the messages that names the day of the first one in view, and leads to other days. */
export class FloatingDate {
  #label = element('span')
  button = element('button', { type: 'button', className: 'floating-date', ariaHasPopup: 'dialog' },
    this.#label, icon('down'))
  #list
  #time = 0
  #timer = 0

  /** @param {import('../../conversation/list/message-list.js').MessageList} list */
  constructor(list) {
    this.#list = list
    this.button.addEventListener('click', () => show('features/history/go-to-day.js', list, this.#time))
    list.addEventListener('scroll', () => this.#wake(), { capture: true, passive: true })
    this.#wake()
  }

  #wake() {
    this.button.classList.remove('faded')
    clearTimeout(this.#timer)
    this.#timer = window.setTimeout(() => this.button.classList.add('faded'), FADES_AFTER_MS)
  }

  /**
   * Call it when the list has been drawn or scrolled.
   * @param {number | undefined} time of the first message in view @param {boolean} isAtEnd
   */
  update(time, isAtEnd) {
    this.button.hidden = !time
    if (!time) return
    this.#time = time
    const { top } = this.#list.getBoundingClientRect()
    const isHeadingNear = [...this.#list.querySelectorAll('.day:not([hidden])')].some(heading => {
      const box = heading.getBoundingClientRect()
      return box.bottom > top && box.top < top + HEADING_NEAR_PIXELS
    })
    const fits = isAtEnd && !this.#list.querySelector('.view')?.scrollTop
    // A button that is only invisible can still be reached by keyboard.
    this.button.classList.toggle('needless', isHeadingNear || fits || (isAtEnd && sameDay(time, roost.now())))
    const name = day(time, roost.now())
    write(this.#label, name)
    this.button.title = t('Go to a date')
    this.button.ariaLabel = `${name}: ${t('Go to a date')}`
  }
}
