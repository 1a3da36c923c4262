// ffmpeg and heif-enc made the files of `support/media`. exiftool then gave each a rotation and a location in Berlin.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { withoutLocation } from '../client/core/uploads.js'
import { seeded } from './support/seeded.js'

/** The hashes of results in which exiftool finds the rotation and no location, and which decode to the same pixels. */
const CHECKED = {
  'photo.jpg': '8d55c4090629b791', 'photo.png': '30762f8564bd0cba', 'photo.webp': '1e2263906e3fde68',
  'photo.heic': 'b276675e185c7fdd', 'video.mp4': '1a2f9ec86642995b', 'video.mov': 'd00d980f9685197d',
}
const PLACE = /Berlin|52\.516|loci|\xa9xyz|ISO6709/

const sample = name => readFileSync(new URL(`support/media/${name}`, import.meta.url))
const cleaned = async (...parts) => Buffer.from(await (await withoutLocation(new Blob(parts))).arrayBuffer())

for (const [name, hash] of Object.entries(CHECKED)) {
  test(`${name} loses its location, and nothing else`, async () => {
    assert.match(sample(name).toString('latin1'), PLACE)
    const result = await cleaned(sample(name))
    assert.doesNotMatch(result.toString('latin1'), PLACE)
    assert.equal(createHash('sha256').update(result).digest('hex').slice(0, 16), hash)
    assert.deepEqual(await cleaned(result), result)
  })

  test(`${name} keeps its size however it is damaged`, async () => {
    const random = seeded(1)
    const below = limit => Math.floor(random() * limit)
    for (let round = 0; round < 50; round++) {
      const bytes = round % 5 ? sample(name) : sample(name).subarray(0, below(1_000))
      for (let count = 0; count < 20; count++) bytes[12 + below(bytes.length - 12)] = below(256)
      assert.equal((await cleaned(bytes)).length, bytes.length)
    }
  })
}

test('the pictures and the video that a phone appends to a photo lose theirs too', async () => {
  const parts = ['photo.jpg', 'photo.jpg', 'video.mp4'].map(sample)
  assert.deepEqual(await cleaned(...parts), Buffer.concat(await Promise.all(parts.map(part => cleaned(part)))))
})

test('the frames of a video are not read', async context => {
  const frames = Buffer.alloc(8 << 20)
  frames.write('\0\0\0\x01mdat')
  frames.writeBigUInt64BE(BigInt(frames.length), 8)
  const video = new Blob([frames, sample('video.mov')])
  const { mock } = context.mock.method(Blob.prototype, 'arrayBuffer')
  const result = await withoutLocation(video)
  assert.ok(mock.calls.reduce((bytes, call) => bytes + call.this.size, 0) < 4_096)
  assert.doesNotMatch(await result.slice(frames.length).text(), PLACE)
})

test('any other file stays as it is', async () => {
  const file = new File(['Berlin'], 'photo.jpg', { type: 'image/jpeg' })
  assert.equal(await withoutLocation(file), file)
})
