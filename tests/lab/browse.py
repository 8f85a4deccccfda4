#!/usr/bin/python3
"""browse.py FOLDER PAGE…: each page in headless Chromium, light at a desk and dark on a phone; screenshots go to FOLDER."""

import pathlib
import sys

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.keys import Keys

OUT_OF_BOXES = """[...document.querySelectorAll('svg text')].filter(text =>
    text.getBBox().x + text.getBBox().width > text.parentNode.querySelector('rect').getBBox().width).map(text => text.textContent)"""
SHOWN_PICTURES = "[...document.querySelectorAll('svg')].map(svg => svg.getBoundingClientRect()).filter(box => box.width > 0)"


def look(browser, page, scheme, width, folder):
    def value(expression):
        return browser.execute_script("return " + expression)

    browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
    browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": 1400, "deviceScaleFactor": 1, "mobile": False})
    browser.get(page.resolve().as_uri())
    browser.save_screenshot(str(folder / f"{page.stem}-{scheme}.png"))
    value("document.querySelectorAll('details').forEach(each => each.open = false)")
    for _ in range(value("document.querySelectorAll('nav a, main > .scroll').length") + 1):
        webdriver.ActionChains(browser).send_keys(Keys.TAB).perform()
        if value("document.activeElement.tagName") == "SUMMARY":
            webdriver.ActionChains(browser).send_keys(Keys.ENTER).perform()
            break
    assert value("!document.querySelector('details') || document.querySelector('details').open"), "the keyboard opens no details"
    value("document.querySelectorAll('details').forEach(each => each.open = true)")
    assert value("document.documentElement.scrollWidth") <= width, "wider than the screen"
    assert value("getComputedStyle(document.body).color") == {"light": "rgb(0, 0, 0)", "dark": "rgb(255, 255, 255)"}[scheme]
    assert value("document.querySelectorAll('svg rect').length") > 0, "no picture"
    assert value(SHOWN_PICTURES + ".length") == 1, "exactly one layout of the picture must be shown"
    assert width > 768 or value(SHOWN_PICTURES + "[0].right") <= width, "the picture is wider than the phone"
    assert "`" not in value("[...document.querySelectorAll('li, p, summary')].map(each => each.textContent).join()"), "a raw backtick"
    assert not value(OUT_OF_BOXES), value(OUT_OF_BOXES)
    assert value("[...document.links].every(link => document.querySelector(link.hash))"), "a link leads nowhere"
    assert not value("performance.getEntriesByType('resource')") and not browser.get_log("browser"), "it loads something"


def main(folder, *pages):
    folder.mkdir(parents=True, exist_ok=True)
    options = webdriver.ChromeOptions()
    for option in ("--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"):
        options.add_argument(option)
    with webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options) as browser:
        for page in pages:
            look(browser, page, "light", 1100, folder)
            look(browser, page, "dark", 375, folder)


main(*map(pathlib.Path, sys.argv[1:]))
