/** The scripts and styles of the list, a message and the composer. */
const CHECKED = /^conversation\/(list\/|message\/|composer\/|styles\/(chat|message|hover)\.css)/
const MARKUP = 'shell/messenger.html'
const CHECKED_MARKUP = /<roost-messages.*<\/roost-composer>|<template id="message">.*?<\/template>/gs

/** The fields and words that belong to one feature. They are looked for after `camelCase` is split into words. */
const WORDS = {
  calls: /\.call\b|[{,] call[,:]|, call }|'call'|\bsilent\b/,
  history: /\bfloating.date\b/,
  later: /\b(reminders?|schedul(e|ed|ing)|saved.(in|note))\b/,
  location: /\b(geolocation|map.link)\b/,
  pins: /\b(un)?pin(s|ned)?\b/,
  polls: /\b(polls?|votes?)\b/,
  previews: /\bpreviews?\b/,
  programs: /\b(agents?|(web)?hooks?)\b/,
  selecting: /\bselecting\b/,
  threads: /\b(threads?|replies|root seq|(is|lone|reveal) root|also in main)\b/,
  'voice-notes': /\brecorder\b/,
}

/**
 * Returns a sentence for each feature that the list, a message or the composer names, also in a comment.
 * @param {Map<string, string>} files
 */
export function namedFeatures(files) {
  const texts = [...files].filter(([path]) => CHECKED.test(path))
  for (const markup of files.get(MARKUP)?.match(CHECKED_MARKUP) ?? []) texts.push([MARKUP, markup])
  return texts.flatMap(([path, text]) => {
    const words = text.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase()
    return Object.entries(WORDS).filter(([, pattern]) => pattern.test(words))
      .map(([feature, pattern]) => `${path} names the feature ${feature}: ${pattern.exec(words)[0]}`)
  })
}
