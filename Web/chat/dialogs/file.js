import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { fileSize, isPicture } from '../text/summary.js'
import { openDialog } from './dialog.js'

/** Shows a picture, plays a video or a sound, and saves anything else. */
export async function show(file) {
  const tag = isPicture(file) ? 'img' : /^(video|audio)\//.exec(file.type)?.[1]
  if (!tag) return attempt(save(file))
  const src = await attempt(roost.fileURL(file))
  if (!src) return
  const onerror = () => media.replaceWith(element('p', { className: 'empty' }, 'This file cannot be shown here.'))
  const media = element(tag, { src, alt: file.name, controls: true, autoplay: true, onerror })
  if (file.width && file.height) media.style.aspectRatio = file.width / file.height
  const onclick = () => attempt(save(file))
  const button = element('button', { type: 'button', onclick }, `Download (${fileSize(file.size)})`)
  openDialog(file.name, media, button).className = 'viewer'
}

/** By way of a blob: browsers ignore `download` on a link to another node, and would leave the page. */
async function save(file) {
  const href = URL.createObjectURL(file.blob ?? await download(file))
  element('a', { href, download: file.name }).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

async function download(file) {
  note(`Downloading ${file.name}…`)
  const response = await fetch(await roost.fileURL(file, { fresh: true }))
  if (!response.ok) throw new Error('The download failed. Try again in a moment.')
  // A blob has this page's origin, so it must never be opened as what its sender says it is.
  return new Blob([await response.blob()], { type: 'application/octet-stream' })
}
