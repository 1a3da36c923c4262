import { element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { keepCurrent } from '../../base/keep-current.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { field, option } from '../../base/ui/dialog.js'
import { DAYS, rangesOf, weekOf } from './week.js'

const USUAL = { from: '18:00', to: '08:00', wholeDays: ['sat', 'sun'] }

/** The settings for quiet hours. Each change is saved at once. */
export async function quietTime() {
  const settings = await attempt(roost.settings())
  return settings && element('div', { className: 'close-set' },
    element('small', {}, t('During quiet time, nothing notifies you and no call rings on any device.')),
    hours(settings.quietHours))
}

/** @param {import('/client.js').QuietHours | null} saved */
function hours(saved) {
  const isOn = option(t('Quiet hours'), {})
  const [from, to] = [t('Every day from'), t('Until')].map(label => field(label, { type: 'time', dir: 'ltr' }))
  // The year 2024 began on a Monday.
  const days = DAYS.map((_, day) => option(new Date(2024, 0, 1 + day).toLocaleString(locale, { weekday: 'short' }), {}))
  const remark = element('small')
  const times = element('div', { className: 'close-set' }, element('div', { className: 'pair' }, from, to),
    element('fieldset', {}, element('legend', {}, t('And all day on')), ...days), remark)
  let saving = Promise.resolve()
  draw()
  const place = element('div', { onchange: () => { saving = saving.then(save) } }, isOn, times)
  keepCurrent('settings', load, place)
  return place

  /** Takes a change from another device. A change that is made here meanwhile goes first. */
  async function load() {
    const before = saving
    await before
    const { quietHours = null } = await roost.settings()
    const describe = (/** @type {typeof saved} */ hours) => JSON.stringify(hours && [hours.zone, weekOf(hours.ranges)])
    if (saving !== before || describe(quietHours) === describe(saved)) return
    saved = quietHours
    draw()
  }

  function draw() {
    const week = (saved && weekOf(saved.ranges)) ?? USUAL
    times.hidden = !(isOn.control.checked = Boolean(saved))
    from.control.value = week.from
    to.control.value = week.to
    days.forEach(({ control }, day) => { control.checked = week.wholeDays.includes(DAYS[day]) })
    write(remark, saved && week === USUAL ? t('Another app has set other hours. A change here replaces them.') : zone())
  }

  function zone() { return t('Time zone: {zone}', { zone: saved?.zone ?? '' }) }

  async function save() {
    const week = {
      from: from.control.value, to: to.control.value, wholeDays: DAYS.filter((_, day) => days[day].control.checked),
    }
    if (isOn.control.checked && !(week.from && week.to)) return
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions()
    const quietHours = isOn.control.checked ? { zone: timeZone, ranges: rangesOf(week) } : null
    if (!await attempt(roost.updateSettings({ quietHours }))) return draw()
    times.hidden = !(saved = quietHours)
    write(remark, zone())
  }
}
