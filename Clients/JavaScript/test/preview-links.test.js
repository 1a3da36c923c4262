import assert from 'node:assert/strict'
import { test } from 'node:test'
import { keptPreview, previewLink } from '../client/state/previews.js'

test('an edit keeps a preview where a node does: with the same link, however it is written', () => {
  const isKept = text => Boolean(keptPreview({ preview: { url: 'https://www.shop.example/tea' } }, text))
  const same = ['see www.shop.example/tea.', '[tea](http://www.shop.example/tea/)s', 'これwww.shop.example/teaを見て']
  const other = ['tea', 'https://www.shop.example/teapot', 'www.shop.example/tea/green', 'my.www.shop.example/tea']
  assert.deepEqual([same.filter(isKept), other.filter(isKept)], [same, []])
})

test('a node whose previews are off is not sent further links', async () => {
  const asked = []
  const post = (_, { url }) => Promise.reject({ status: asked.push(url) === 1 ? 422 : 404 })
  const core = { http: { post } }
  for (const name of 'abc') assert.equal(await previewLink(core, `http://${name}.test`), null)
  assert.deepEqual(asked, ['http://a.test', 'http://b.test'])
})
