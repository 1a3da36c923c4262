import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speak } from '../base/language.js'
import { brief, clock, dateAndTime, day, exact, lastSeen, toTheSecond, when } from '../base/text/time.js'

speak('en-GB', {})

const now = new Date(2026, 2, 30, 0, 30).getTime()
const at = (...parts) => new Date(...parts).getTime()

test('days are counted by midnights, not by hours', () => {
  assert.equal(day(at(2026, 2, 30, 0, 1), now), 'Today')
  assert.equal(day(at(2026, 2, 29, 23, 59), now), 'Yesterday')
  assert.equal(day(at(2026, 2, 27, 12), now), 'Friday')
  assert.equal(day(at(2026, 2, 3), now), '3 March')
  assert.equal(day(at(2025, 2, 3), now), '3 March 2025')
})

test('when somebody was there last', () => {
  assert.equal(lastSeen(now - 20_000, now), 'last seen just now')
  assert.equal(lastSeen(now - 25 * 60_000, now), 'last seen 25 min ago')
  assert.match(lastSeen(at(2026, 2, 29, 12), now), /^last seen yesterday at /)
})

test('every time follows the zone of the device', context => {
  const { TZ } = process.env
  context.after(() => TZ === undefined ? delete process.env.TZ : process.env.TZ = TZ)
  const noon = Date.UTC(2026, 2, 3, 12, 54)
  const formats = [clock, toTheSecond, dateAndTime, exact, time => when(time, now), time => brief(time, time)]
  for (const [name, expected] of [['Europe/Berlin', /\b1?[13]:54/], ['America/New_York', /\b0?7:54/]]) {
    process.env.TZ = name
    for (const format of formats) assert.match(format(noon), expected)
  }
})

test('a date of another year names its year', () => {
  for (const format of [dateAndTime, exact, when, day, brief]) {
    assert.notEqual(format(at(2022, 2, 3, 9, 33), now), format(at(2023, 2, 3, 9, 33), now))
  }
})
