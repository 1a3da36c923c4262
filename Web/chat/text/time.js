const DAY = 86_400_000

const clockFormat = new Intl.DateTimeFormat(undefined, { hour: 'numeric', minute: '2-digit' })
const weekdayFormat = new Intl.DateTimeFormat('en', { weekday: 'long' })
const dateFormat = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long' })
const yearFormat = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', year: 'numeric' })
const shortFormat = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'numeric', year: '2-digit' })
const exactFormat = new Intl.DateTimeFormat(undefined, { dateStyle: 'full', timeStyle: 'medium' })

/** How many midnights lie between a time and now. Here `now` is always the cluster's time, as all other times are. */
const daysAgo = (time, now) => Math.round((midnight(now) - midnight(time)) / DAY)

const midnight = time => new Date(time).setHours(0, 0, 0, 0)

export const clock = time => clockFormat.format(time)

export const exact = time => exactFormat.format(time)

export const sameDay = (one, other) => daysAgo(one, other) === 0

/** "Today", "Yesterday", "Friday", "3 March", "3 March 2024". */
export function day(time, now) {
  const days = daysAgo(time, now)
  if (days === 0) return 'Today'
  if (days === 1) return 'Yesterday'
  if (days > 1 && days < 7) return weekdayFormat.format(time)
  const thisYear = new Date(time).getFullYear() === new Date(now).getFullYear()
  return (thisYear ? dateFormat : yearFormat).format(time)
}

/** For lists, where there is little room: the time, the weekday or the date. */
export function brief(time, now) {
  const days = daysAgo(time, now)
  if (days === 0) return clock(time)
  return days > 0 && days < 7 ? day(time, now) : shortFormat.format(time)
}

/** When somebody was there last. */
export function lastSeen(time, now) {
  const minutes = Math.floor((now - time) / 60_000)
  if (minutes < 1) return 'last seen just now'
  if (minutes < 60) return `last seen ${minutes} min ago`
  return `last seen ${day(time, now).replace('Today', 'today').replace('Yesterday', 'yesterday')} at ${clock(time)}`
}
