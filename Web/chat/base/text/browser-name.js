/** Most browsers also claim to be those that follow them here. */
const BROWSERS = {
  Edge: /Edg/, Opera: /OPR|OPT/, 'Samsung Internet': /Samsung/, Firefox: /Firefox|FxiOS/, Chrome: /Chrom|CriOS/,
  Safari: /AppleWebKit/,
}
const SYSTEMS = {
  iPhone: /iPhone/, iPad: /iPad/, Android: /Android/, ChromeOS: /CrOS/, Windows: /Windows/, macOS: /Mac/,
  Linux: /Linux/,
}

/**
 * Such as "Firefox on Windows", always in English. Undefined if the browser is not known.
 * @param {{ userAgent: string, maxTouchPoints?: number }} navigator
 */
export function browserName({ userAgent, maxTouchPoints = 0 }) {
  const [browser, system] = [BROWSERS, SYSTEMS]
    .map(known => Object.entries(known).find(([, sign]) => sign.test(userAgent))?.[0])
  // An iPad claims to be a Mac.
  return browser && system ? `${browser} on ${system === 'macOS' && maxTouchPoints > 1 ? 'iPad' : system}` : browser
}
