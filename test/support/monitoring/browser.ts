import { findOnPath } from '@radondb/binaries';
import { chromium } from 'playwright-core';

/** Debian's headless Chromium. It resolves no host names, so it reaches only loopback addresses. */
export async function openBrowser() {
  const [executablePath] = await findOnPath('chromium', process.env);
  const browser = await chromium.launch({
    executablePath,
    args: [
      '--disable-quic',
      '--no-proxy-server',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    ],
  });
  /** Script errors and violations of the content security policy. */
  const errors = [];
  return {
    errors,
    open: async (url) => {
      const page = await browser.newPage({ viewport: { width: 1180, height: 800 } });
      page.setDefaultTimeout(60_000);
      page.on('pageerror', (error) => errors.push(error.message));
      page.on('console', (it) => it.text().includes('Content Security') && errors.push(it.text()));
      await page.goto(url);
      return page;
    },
    close: async () => await browser.close(),
  };
}

/** Saves a picture for a person to look at, if RADONDB_SCREENSHOTS names a folder. */
export async function screenshot(page, name) {
  const folder = process.env['RADONDB_SCREENSHOTS'];
  if (folder !== undefined)
    await page.screenshot({ path: `${folder}/${name}.png`, fullPage: true });
}
