"""Small seeded networks that combine all features, and claims about them. It needs neither root nor the testbed."""
