import { language, locale, t } from '../language.js'

const DAY = 86_400_000

const clockFormat = inNumbers({ hour: 'numeric', minute: '2-digit' })
const secondsFormat = inNumbers({ timeStyle: 'medium' })
const shortFormat = inNumbers({ day: 'numeric', month: 'numeric', year: '2-digit' })
const weekdayFormat = inWords({ weekday: 'long' })
const dateFormat = inWords({ day: 'numeric', month: 'long' })
const yearFormat = inWords({ day: 'numeric', month: 'long', year: 'numeric' })
const momentFormat = inWords({ day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' })
const fullFormat = inWords({ day: 'numeric', month: 'short', year: 'numeric', hour: 'numeric', minute: '2-digit' })
const exactFormat = inWords({ dateStyle: 'full', timeStyle: 'medium' })

/** The language is known only after this has been loaded. A format keeps its time zone, so a new zone needs a new one. */
function inWords(options, choose = () => locale) {
  const formats = {}
  return { format: time => (formats[locale + zone()] ??= new Intl.DateTimeFormat(choose(), options)).format(time) }
}

/** Stands for the device's time zone. Its offsets in winter and in summer are much cheaper to get than its name. */
export const zone = () => [0, 6].map(month => new Date(2026, month).getTimezoneOffset()).join()

/** English also stands in for other languages, whose readers keep their own way of writing times. */
function inNumbers(options) {
  return inWords(options, () => language === 'en' ? undefined : locale)
}

/** How many midnights lie between a time and now. Here `now` is always the cluster's time, as all other times are. */
const daysAgo = (time, now) => Math.round((midnight(now) - midnight(time)) / DAY)

const midnight = time => new Date(time).setHours(0, 0, 0, 0)

export const clock = time => clockFormat.format(time)

export const toTheSecond = time => secondsFormat.format(time)

export const dateAndTime = time => fullFormat.format(time)

/** A time, with its date unless that is today, and with its year unless that is this year. */
export const when = (time, now) =>
  sameDay(time, now) ? clock(time) : (sameYear(time, now) ? momentFormat : fullFormat).format(time)

const sameYear = (one, other) => new Date(one).getFullYear() === new Date(other).getFullYear()

/** The length of a recording: "1:07". */
export const minutes = seconds => [seconds / 60, seconds % 60]
  .map((part, index) => Math.floor(part).toLocaleString(locale, { minimumIntegerDigits: index + 1 })).join(':')

export const exact = time => exactFormat.format(time)

export const sameDay = (one, other) => daysAgo(one, other) === 0

/** "Today", "Yesterday", "Friday", "3 March", "3 March 2024". */
export function day(time, now) {
  const days = daysAgo(time, now)
  if (days === 0) return t('Today')
  if (days === 1) return t('Yesterday')
  if (days > 1 && days < 7) return weekdayFormat.format(time)
  return (sameYear(time, now) ? dateFormat : yearFormat).format(time)
}

/** For lists, where there is little room: the time, the weekday or the date. */
export function brief(time, now) {
  const days = daysAgo(time, now)
  if (days === 0) return clock(time)
  return days > 0 && days < 7 ? day(time, now) : shortFormat.format(time)
}

/** For a time that is known only to within a day. @param {number} time */
export function lastSeenAround(time) {
  return t('last seen around {date}', { date: shortFormat.format(time) })
}

/** When somebody was there last. */
export function lastSeen(time, now) {
  const count = Math.floor((now - time) / 60_000)
  if (count < 1) return t('last seen just now')
  if (count < 60) return t('last seen {count} min ago', { count })
  const when = { day: day(time, now), time: clock(time) }
  return [t('last seen today at {time}', when), t('last seen yesterday at {time}', when)][daysAgo(time, now)]
    ?? t('last seen {day} at {time}', when)
}
