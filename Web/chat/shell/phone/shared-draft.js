/**
 * Turns the form of the system's Share menu into a draft. Apps often repeat the title or the URL in the text.
 * @param {FormData} form has the fields that `manifest.webmanifest` names
 */
export function sharedDraft(form) {
  const [title, text, url] = ['title', 'text', 'url'].map(name => form.get(name))
    .map(value => typeof value === 'string' ? value.replaceAll('\r\n', '\n').trim() : '')
  const files = form.getAll('files').flatMap(file => typeof file !== 'string' && file.size ? [file] : [])
  const isTitleRepeated = text.includes(title) || title === url || files.some(({ name }) => name === title)
  const lines = [isTitleRepeated ? '' : title, text, text.includes(url) ? '' : url]
  return { text: lines.filter(Boolean).join('\n'), files, replyTo: null, asFiles: false }
}
