import assert from 'node:assert/strict'
import { Buffer, File } from 'node:buffer'
import { test } from 'node:test'
import { forSending, scaledSize } from '../conversation/attachments/photo.js'
import { HEIC, apng, gif, webp } from './support/pictures.js'

test('animations keep their frames and lose their metadata, whatever they are called', async () => {
  for (const [make, format] of [[gif, 'gif'], [webp, 'webp'], [apng, 'png']]) {
    const sent = await forSending(new File([make(true)], 'cat.bin'))
    assert.deepEqual(Buffer.from(await sent.arrayBuffer()), make(false), format)
    assert.deepEqual([sent.name, sent.type], [`cat.${format}`, `image/${format}`])
  }
})

test('a picture that cannot be read is not passed on, unless the client library can remove its place', async () => {
  for (const [bytes, name] of [['II*\0', 'photo'], [apng(true).subarray(0, 120), 'cut.png'], ['raw', 'IMG_1.CR3']]) {
    assert.equal(await forSending(new File([bytes], name)), null, name)
  }
  const heic = new File([HEIC], 'photo')
  assert.equal(await forSending(heic), heic)
})

test('other files stay as they are', async () => {
  for (const file of [new File(['%PDF'], 'a.pdf'), new File(['<svg/>'], 'a.svg', { type: 'image/svg+xml' })]) {
    assert.equal(await forSending(file), file)
  }
})

test('photos are scaled down, but never up, and long screenshots stay readable', () => {
  const sizes = [[4000, 3000], [300, 200], [1080, 9000], [60_000, 2]].map(size => Object.values(scaledSize(...size)))
  assert.deepEqual(sizes, [[2048, 1536], [300, 200], [720, 6000], [8192, 1]])
})
