import { element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { direction, t } from '../../base/language.js'
import { openAt } from '../../base/ui/menu.js'
import { hidePopover } from '../../base/ui/popover.js'
import { TONES, chosenTone, chooseTone, findEmoji, loadEmoji, recentEmoji, remember, toned } from './emoji.js'

export const styles = 'conversation/styles/picker.css'

const GROUPS = [
  t('Smileys'), t('People'), t('Animals and nature'), t('Food and drink'), t('Travel and places'), t('Activities'),
  t('Objects'), t('Symbols'), t('Flags'),
]

/** All emoji that this system can draw, with a search. */
export async function show(place, take) {
  const search = element('input', { type: 'search', placeholder: t('Search emoji'), ariaLabel: t('Search emoji') })
  const tone = element('select', { ariaLabel: t('Skin tone') },
    ...TONES.map(value => element('option', { value, selected: value === chosenTone() }, `👋${value}`)))
  const tabs = element('nav', { ariaLabel: t('Kinds of emoji') })
  const list = element('div', { className: 'list' })
  const remark = element('p', { className: 'empty', role: 'status' })
  const picker = element('div', { className: 'picker', role: 'dialog', ariaLabel: t('Emoji') },
    element('header', {}, search, tone), tabs, list, remark)
  picker.addEventListener('click', ({ target }) => {
    // On phones the picker's own box covers the rest of the page.
    if (target === picker) return hidePopover()
    if (!target.matches('.list button')) return
    hidePopover()
    take(target.textContent)
    remember(target.value)
  })
  picker.addEventListener('keydown', event => move(event, search, [...list.querySelectorAll('button')]))
  openAt(picker, place)
  // A keyboard on the screen would cover the emoji.
  if (!matchMedia('(pointer: coarse)').matches) search.focus()

  const groups = await loadEmoji().catch(() => write(remark, explain({ code: 'unreachable' })))
  if (!groups) return
  const draw = () => {
    const text = search.value.trim()
    const sections = text ? [section('', findEmoji(groups, text))]
      : [section(t('Recent'), recentEmoji(groups)), ...groups.map((emoji, index) => section(GROUPS[index], emoji))]
    list.replaceChildren(...sections)
    list.scrollTop = 0
    tabs.hidden = Boolean(text)
    const first = list.querySelector('button')
    if (first) first.tabIndex = 0
    write(remark, first ? '' : t('Nothing found.'))
  }
  tabs.append(...groups.map(([first], index) => element('button', {
    type: 'button', ariaLabel: GROUPS[index], title: GROUPS[index],
    onclick: () => { list.scrollTop = list.children[index + 1].offsetTop },
  }, first?.[0] ?? '')))
  search.addEventListener('input', draw)
  tone.addEventListener('change', () => {
    chooseTone(tone.value)
    draw()
  })
  draw()
}

function section(title, entries) {
  const buttons = entries.map(entry =>
    element('button', { type: 'button', tabIndex: -1, value: entry[0], title: entry[1], ariaLabel: entry[1] },
      toned(entry)))
  const made = element('section', { hidden: !buttons.length }, element('h2', { hidden: !title }, title),
    element('div', {}, ...buttons))
  made.style.setProperty('--count', buttons.length)
  return made
}

/** Enter in the search takes the first, and the arrows go through the rows. */
function move(event, search, buttons) {
  if (event.target === search && event.key === 'Enter') {
    event.preventDefault()
    return buttons[0]?.click()
  }
  const index = buttons.indexOf(event.target)
  if (index < 0 && (event.target !== search || event.key !== 'ArrowDown')) return
  const columns = index < 0 ? 1 : getComputedStyle(event.target.parentElement).gridTemplateColumns.split(' ').length
  const right = direction() === 'rtl' ? -1 : 1
  const step = { ArrowDown: columns, ArrowUp: -columns, ArrowRight: right, ArrowLeft: -right }[event.key]
  if (!step) return
  event.preventDefault()
  ;(index + step < 0 ? search : buttons[index + step])?.focus()
}
