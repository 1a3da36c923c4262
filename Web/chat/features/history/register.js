import { t } from '../../base/language.js'
import { isFirstVisit, preloads, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { chatMenu, listExtensions } from '../../conversation/slots.js'

chatMenu.push((_chat, list) => [['sending', t('Go to a date'), () => show('features/history/go-to-day.js', list)]])

listExtensions.push(list => {
  /** @type {import('./floating-date.js').FloatingDate | undefined} */
  let date
  let isRequested = false
  list.untilRemoved(roost.on('status', () => { isRequested = false }))
  list.classList.add('pressable-days')
  list.items.addEventListener('click', (/** @type {{ target: Element }} */ { target }) => {
    if (target.matches('.day')) show('features/history/go-to-day.js', list, list.entryOf(target.parentNode)?.sentAt)
  })

  /** @param {typeof import('./floating-date.js')} module */
  function addDate({ FloatingDate }) {
    if (date) return
    date = new FloatingDate(list)
    date.update(undefined, false)
    list.items.parentElement.after(date.button)
    list.redraw()
  }

  return {
    clear: () => date?.update(undefined, false),
    /** A first visit loads the floating date only once the user leaves the end. */
    move(time, isAtEnd) {
      if (date) return date.update(time, isAtEnd)
      if (isRequested || (isFirstVisit && isAtEnd)) return
      isRequested = true
      withModule('features/history/floating-date.js', addDate)
    },
  }
})

preloads.push('features/history/floating-date.js', 'features/history/go-to-day.js')
