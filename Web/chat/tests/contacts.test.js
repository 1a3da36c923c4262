import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withContacts } from '../base/text/contacts.js'

const links = (text, isCut) =>
  withContacts(text, (target, label) => ({ target, label }), isCut).filter(({ target }) => target)
const contacts = (text, isCut) => links(text, isCut).map(({ label }) => label)

test('an e-mail address is found without the sentence around it', () => {
  for (const address of ['ann@example.org', 'a_b+c@mail.example.co.uk', "o'hara@example.ie", 'jörg@müller.example']) {
    for (const sentence of ['%', 'Write to %.', '(%)', '_%_', '連絡は%まで', 'Mail:%']) {
      const text = sentence.replace('%', address)
      assert.deepEqual(contacts(text), [address], text)
    }
    assert.equal(links(address)[0].target, `mailto:${address}`)
  }
})

test('a phone number is dialled as it is meant', () => {
  for (const [number, dialled] of [
    ['+49 30 1234567', '+49301234567'], ['+49 (0)30 123456-78', '+493012345678'], ['+14155552671', '+14155552671'],
    ['+34 612 345 678', '+34612345678'], ['0049 30 1234567', '0049301234567'], ['(415) 555-2671', '4155552671'],
    ['1-800-555-0199', '18005550199'], ['415.555.2671', '4155552671'], ['030 / 123 45 67', '0301234567'],
    ['(030) 1234567', '0301234567'], ['07911123456', '07911123456'], ['06.12.34.56.78', '0612345678'],
    ['０３－１２３４－５６７８', '0312345678'], ['٠٥٠ ١٢٣ ٤٥٦٧', '0501234567'],
  ]) {
    for (const text of [number, `Call ${number}.`, `Tel:${number}, please`, `電話は${number}です`]) {
      assert.deepEqual(contacts(text), [number], text)
    }
    assert.equal(links(number)[0].target, `tel:${dialled}`)
  }
  assert.deepEqual(contacts('Ann (030 1234567)'), ['030 1234567'])
})

test('dates, amounts, versions, codes and paths are neither', () => {
  for (const text of [
    '2026-12-30', '01.02.2026', '01/02/2026 10:30', '01-02-2026 10', '01/02/26 1030', '08:00-09:30', '0900-1700',
    '2019-2026', '1 000 000 000', '+10 000 000', '+12.345.678', '+12 345 678 €', '$0123456789', '+12345678.90',
    '0.123456789', '+12345678,50', '1.2.3', 'v10.0.19045.3803', '192.168.100.200', '+48.858370, +2.294481',
    '1767607200', '123456', '02134-1234', 'DE89 3704 0044 0532 0130 00', '4111 1111 1111 1111', '978-0-306-40615-7',
    '#0123456789', 'AB-0123456789', '5+12345678', '0199aaaa-0123-4567-8901-012345678901',
    'git@example.org:ann/app',
    'ssh://git@example.org', 'react@18.2.0', 'logo@2x.png', '@ann@example.org', 'ann@localhost',
  ]) assert.deepEqual(contacts(text), [], text)
})

test('half of one is no link where a long text is folded, and no text takes long', () => {
  assert.deepEqual(contacts('ann@example.org, +49 30 12345', true), ['ann@example.org'])
  for (const piece of ['1', '1 ', '0 (', 'a', 'a.', 'a@', 'a@a.', 'a..', '030 1234567, ']) {
    const begun = performance.now()
    links(piece.repeat(60_000 / piece.length))
    assert.ok(performance.now() - begun < 500, piece)
  }
})
