/**
 * Chromium draws its toolbar and prepares its own pages even without a window, which takes a sixth of a test's CPU
 * time. These arguments leave only the page, which is 1200 × 657 pixels large.
 */
export const HEADLESS = [
  '--headless=new', '--no-sandbox', '--disable-gpu', '--kiosk', '--screen-info={1200x713}',
  '--disable-features=InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess',
]
