#!/usr/bin/python3
"""large_pages.py DIRECTORY TENANTS MARK TITLES PAGE…: checks pages of tests/sandbox/pages.bats in Chromium at 1280x800.

MARK is that of tenant t07. TITLES are those of the overview, separated by commas. Screenshots go to DIRECTORY.
"""

import pathlib
import sys

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

WIDTH, HEIGHT = 1280, 800
OVERLAPPING_BOXES = """(boxes => boxes.some((a, at) => boxes.slice(0, at).some(b =>
    a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)))
    ([...document.querySelectorAll('.wide rect')].map(box => box.getBoundingClientRect()))"""
OVERFLOWING_TEXTS = """[...document.querySelectorAll('.wide text')]
    .filter(text => text.getBBox().x + text.getBBox().width > text.parentNode.querySelector('rect').getBBox().width)
    .map(text => text.textContent)"""


class Page:
    def __init__(self, browser, path, directory):
        self.browser, self.path, self.directory = browser, path, directory

    def value(self, expression):
        return self.browser.execute_script("return " + expression)

    def texts(self, selector):
        return self.value(f"[...document.querySelectorAll('{selector}')].map(each => each.textContent)")

    def is_visible(self, element):
        """Selenium's is_displayed() is true for the content of closed details."""
        return self.browser.execute_script("return arguments[0].checkVisibility()", element)

    def resize(self, width):
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                     {"width": width, "height": HEIGHT, "deviceScaleFactor": 1, "mobile": False})

    def load(self, scripts):
        self.browser.execute_cdp_cmd("Emulation.setScriptExecutionDisabled", {"value": not scripts})
        self.resize(WIDTH)
        self.browser.get(self.path.resolve().as_uri())

    def go_to(self, heading):
        self.value(f"[...document.querySelectorAll('h2')].find(each => each.textContent == '{heading}').scrollIntoView()")

    def screenshot(self, name):
        self.browser.save_screenshot(str(self.directory / f"{self.path.stem}-{name}.png"))

    def shown_ports(self):
        return self.value("[...document.querySelectorAll('#ports td:first-child')]"
                          ".filter(cell => cell.offsetParent).map(cell => cell.textContent)")


def check_overview(page, titles):
    page.go_to("Picture")
    page.screenshot("overview")
    assert page.value("document.querySelector('.parts').getBoundingClientRect().bottom") <= HEIGHT, "higher than the screen"
    assert page.value("(wide => wide.scrollWidth <= wide.clientWidth)(document.querySelector('.wide'))"), "it scrolls sideways"
    assert page.value("document.querySelector('.wide svg').getScreenCTM().a") == 1, "the picture is scaled"
    assert not page.value(OVERLAPPING_BOXES), "boxes overlap"
    assert not page.value(OVERFLOWING_TEXTS), page.value(OVERFLOWING_TEXTS)
    assert sorted(page.texts(".wide .name")) == sorted(titles), page.texts(".wide .name")
    assert page.texts(".wide .peering"), "no line for a peering"


def check_routers(page, tenants, mark):
    names = [f"t{number:02}" for number in range(1, tenants + 1)]
    expected = {f"router {name}" for name in [*names, "shared"]} | {"switch shared", "switch island", "switch theirs"}
    expected |= {f"switch {name}-{tier}" for name in names for tier in ("web", "app", "db")}
    listed = {title.lstrip(mark + " ") for title in page.texts(".boxes b") if "unix:" not in title}
    assert listed == expected, listed ^ expected
    switch = page.browser.find_element(By.XPATH, f"//ul[@class='boxes']//b[.='{mark} switch t07-db']")
    assert not page.is_visible(switch)
    page.browser.find_element(By.XPATH, f"//div[@class='parts']//summary[.='{mark} t07']").click()
    assert page.is_visible(switch), "the router does not open"
    page.screenshot("router")


def check_search(page, ports):
    assert len(page.shown_ports()) == ports
    assert not page.browser.find_element(By.ID, "search").is_displayed(), "a search field without its script"
    page.load(scripts=True)
    page.go_to("Ports")
    field = page.browser.find_element(By.CSS_SELECTOR, "#search input")
    field.send_keys("10.7.3. DB2")
    page.screenshot("ports")
    assert page.shown_ports() == ["t07-db/db2"], page.shown_ports()
    assert page.texts("#search output") == [f"1 of {ports}"]


def check_page(page, tenants, mark, titles):
    page.load(scripts=False)
    check_overview(page, titles)
    check_routers(page, tenants, mark)
    if page.path.name.startswith("report"):
        check_search(page, 6 * tenants + 1)
    page.resize(375)
    assert page.value("document.documentElement.scrollWidth") <= 375, "wider than a phone"
    assert not page.value("performance.getEntriesByType('resource')"), "it loads something"
    log = page.browser.get_log("browser")
    assert not log, log


def main(directory, tenants, mark, titles, *paths):
    pathlib.Path(directory).mkdir(parents=True, exist_ok=True)
    options = webdriver.ChromeOptions()
    for option in ("--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"):
        options.add_argument(option)
    with webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options) as browser:
        for path in paths:
            print(path)
            check_page(Page(browser, pathlib.Path(path), pathlib.Path(directory)), int(tenants), mark, titles.split(","))


main(*sys.argv[1:])
