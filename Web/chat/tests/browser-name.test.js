import assert from 'node:assert/strict'
import { test } from 'node:test'
import { browserName } from '../base/text/browser-name.js'

const CHROME = 'AppleWebKit/537.36 (KHTML, like Gecko) Chrome/130.0.0.0 Safari/537.36'
const SAFARI = 'AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.0 Safari/605.1.15'

test('a browser is called by its own name, whatever else it claims to be', () => {
  for (const [agent, name, maxTouchPoints] of [
    ['(Windows NT 10.0; Win64; x64; rv:133.0) Gecko/20100101 Firefox/133.0', 'Firefox on Windows'],
    [`(Windows NT 10.0; Win64; x64) ${CHROME} Edg/130.0.0.0`, 'Edge on Windows'],
    [`(Linux; Android 10; K) ${CHROME}`, 'Chrome on Android'],
    [`(iPhone; CPU iPhone OS 18_0 like Mac OS X) ${SAFARI} CriOS/130.0`, 'Chrome on iPhone'],
    [`(Macintosh; Intel Mac OS X 10_15_7) ${SAFARI}`, 'Safari on macOS'],
    [`(Macintosh; Intel Mac OS X 10_15_7) ${SAFARI}`, 'Safari on iPad', 5],
    ['(X11; FreeBSD amd64; rv:133.0) Gecko/20100101 Firefox/133.0', 'Firefox'],
    ['(compatible)', undefined],
  ]) assert.equal(browserName({ userAgent: `Mozilla/5.0 ${agent}`, maxTouchPoints }), name)
})
